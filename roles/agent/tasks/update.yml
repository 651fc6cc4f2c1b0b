---
# In check mode, the plays before this one have not updated the load balancers.
- name: Check that the agents will accept the load balancers' signatures
  ansible.builtin.import_tasks: signers.yml
  when: __agent_signed and groups['load_balancers'] | default([]) | length > 0 and not ansible_check_mode

# The autoscaler would make the number that it changes in the midst of an update part of what is rolled back to.
- name: Update the agents while the autoscaler is paused
  vars:
    autoscaler_hold_reason: "{{ agent_name }} is updated"
    autoscaler_rabbitmq_urls: [] # a hold asks Consul only; agents may do without RabbitMQ
  block:
    - name: Pause the autoscaler
      ansible.builtin.include_role:
        name: sutazai.platform.autoscaler
        tasks_from: hold
      when: agent_autoscaled and agent_registered and not ansible_check_mode

    - name: Apply the agent service specification
      sutazai.platform.swarm_service:
        report_problems: true
      module_defaults:
        sutazai.platform.swarm_service: "{{ __agent_service }}"
      no_log: true
      register: __agent_made

    - name: Fail if the agent service did not converge
      ansible.builtin.assert:
        that: __agent_made.problems | length == 0
        fail_msg: "{{ (__agent_made.problems + ([__agent_old_image_hint] if __agent_may_be_old else [])) | join('\n') }}"
        quiet: true
      vars:
        # A manager's error does not name that command, and is not the image's fault.
        __agent_may_be_old: "{{ agent_identity_mode != 'none' and not __agent_image_built and __agent_made.problems | join is search('docker service ps') }}"
  always:
    - name: Resume the autoscaler
      ansible.builtin.include_role:
        name: sutazai.platform.autoscaler
        tasks_from: release
      when: agent_autoscaled and agent_registered and not ansible_check_mode
