---
# The master dies: another one takes over with every write that was waited for, and the old one comes back as a replica.
- name: Kill the master
  hosts: redis
  become: true
  gather_subset: [min, network, hardware, virtual]
  vars:
    __cli: redis-cli --no-auth-warning --user admin -s /run/redis/redis-server.sock
    redis_verify_wait_seconds: 60
  tasks:
    - name: See who is master
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: verify

    - name: Keep it
      ansible.builtin.set_fact:
        __old: "{{ __redis_health.master }}"

    - name: Write a hundred keys that both replicas have
      ansible.builtin.shell:
        cmd: set -a; . /etc/redis/admin.env; {{ __cli }}
        # In one connection, as WAIT is about the writes of its own.
        stdin: |
          EVAL "for n = 1, 100 do redis.call('SET', 'precious:' .. n, n) end return 'done'" 0
          WAIT 2 5000
      delegate_to: "{{ __old }}"
      run_once: true # noqa: run-once[task] one master for all
      register: __written
      changed_when: true

    - name: Kill it, and keep systemd from starting it again
      ansible.builtin.shell:
        cmd: systemctl kill --signal=KILL redis-server && systemctl stop redis-server
      delegate_to: "{{ __old }}"
      run_once: true # noqa: run-once[task] one master for all
      changed_when: true

    - name: Wait until another one is master
      sutazai.platform.redis_sentinel_info:
        nodes: "{{ __redis_nodes }}"
        username: admin
        password: "{{ redis_admin_password }}"
        ca_file: /etc/sutazai/pki/ca.crt
      delegate_to: "{{ (groups['redis'] | difference([__old]))[0] }}"
      run_once: true # noqa: run-once[task] one master for all
      vars:
        __redis_nodes: >-
          {%- set nodes = [] -%}
          {%- for host in groups['redis'] -%}
          {%- set _ = nodes.append({'name': host, 'host': hostvars[host].platform_address}) -%}
          {%- endfor -%}
          {{ nodes }}
      register: __seen
      until: __seen.masters | length == 1 and __seen.master != __old
      retries: 60
      delay: 1

    - name: Count the keys there
      ansible.builtin.shell:
        cmd: set -a; . /etc/redis/admin.env; {{ __cli }}
        stdin: EVAL "local found = 0 for n = 1, 100 do found = found + redis.call('EXISTS', 'precious:' .. n) end return found" 0
      delegate_to: "{{ __seen.master }}"
      run_once: true # noqa: run-once[task] one master for all
      register: __found
      changed_when: false # only reads

    - name: Start the old master again
      ansible.builtin.systemd_service:
        name: redis-server
        state: started
      when: inventory_hostname == __old

    - name: See whose replica it was started as
      ansible.builtin.command:
        argv: [grep, -c, "^replicaof {{ hostvars[__seen.master].platform_address }} ", /var/lib/redis/running.conf]
      delegate_to: "{{ __old }}"
      run_once: true # noqa: run-once[task] one master for all
      register: __started_as
      changed_when: false # only reads

    - name: Wait until all is well
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: verify

    - name: Apply the role again
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        public: true

    - name: Restart the new master
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: restart
      vars:
        __redis_restart_server: true
      when: inventory_hostname == __seen.master

    - name: See who is master then
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: verify

    - name: Ask whether the others can do without the one that was restarted
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: spare
      vars:
        redis_spared_member: "{{ __seen.master }}"

    - name: Let the master step down, as a drained host does
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: step_down
      when: inventory_hostname == __redis_health.master

    - name: Take a backup on every host
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: backup
        public: true

    - name: See what there is to upgrade
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: upgrade_plan
        public: true

    - name: Upgrade the one that has stepped down, with the packages that it has
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: upgrade
      when: inventory_hostname == __redis_health.master

    - name: Keep who was master before the last handover
      ansible.builtin.set_fact:
        __stepped_down: "{{ __redis_health.master }}"

    - name: See how all is in the end
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: verify

    - name: Judge
      ansible.builtin.assert:
        that:
          - __written.stdout_lines[-1] == '2'
          - __found.stdout == '100'
          - __started_as.stdout == '1'
          - not __redis_cluster.changed
          - __redis_health.masters | length == 1
          - __stepped_down != __seen.master
          - __redis_health.master != __stepped_down
          - ansible_play_hosts | map('extract', hostvars) | map(attribute='__backups_taken.backup.about.key_count') | unique == [100]
          - ansible_play_hosts | map('extract', hostvars) | map(attribute='__backups_taken.backup.about.role') | sort == ['master', 'replica', 'replica']
          - "'redis-sentinel' in __redis_upgrade.targets | join or __redis_upgrade.targets | length == 0"
      run_once: true # noqa: run-once[task] one master for all

- name: Lose the data and restore it
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Replace the keys by another one
      ansible.builtin.shell:
        cmd: &cli set -a; . /etc/redis/admin.env; redis-cli --no-auth-warning --user admin -s /run/redis/redis-server.sock
        stdin: |
          FLUSHALL
          SET stray 1
      when: inventory_hostname == __redis_health.master
      changed_when: true

    - name: Restore the newest backup
      ansible.builtin.include_role:
        name: sutazai.platform.redis
        tasks_from: restore
      vars:
        redis_restore_replace_data: true

    - name: Require the restored keys, and no others, on every host
      ansible.builtin.shell:
        cmd: *cli
        stdin: DBSIZE
      register: __keys
      until: __keys.stdout == '100'
      retries: 30
      delay: 1
      changed_when: false # only reads

    - name: Choose new passwords
      ansible.builtin.set_fact:
        rotate_secrets_component: redis
        redis_previous_admin_password: "{{ redis_admin_password }}"
        redis_previous_application_password: "{{ redis_application_password }}"
        redis_previous_replication_password: "{{ redis_replication_password }}"
        redis_previous_sentinel_password: "{{ redis_sentinel_password }}"
        redis_admin_password: "{{ redis_admin_password }}-new"
        redis_application_password: "{{ redis_application_password }}-new"
        redis_replication_password: "{{ redis_replication_password }}-new"
        redis_sentinel_password: "{{ redis_sentinel_password }}-new"
      no_log: true

- name: Rotate the passwords
  ansible.builtin.import_playbook: ../../playbooks/rotate_secrets.yml

- name: Check the rotation
  hosts: redis
  become: true
  gather_facts: false
  tasks:
    - name: Log in at the server and the sentinel with both passwords of the application
      ansible.builtin.command:
        argv: [redis-cli, --no-auth-warning, -s, "{{ item.0 }}", -x, AUTH, application]
        stdin: "{{ item.1 }}"
        stdin_add_newline: false
      loop: >-
        {{ ['/run/redis/redis-server.sock', '/run/sentinel/redis-sentinel.sock']
           | product([redis_application_password, redis_previous_application_password]) | list }}
      register: __login
      failed_when: __login.stdout != 'OK'
      changed_when: false # only logs in
      no_log: true

    - name: Require that the running sentinel has its new password
      ansible.builtin.command:
        argv: [grep, -E, "^sentinel sentinel-pass .*-new", --count, /var/lib/redis-sentinel/sentinel.conf]
      changed_when: false # only reads
