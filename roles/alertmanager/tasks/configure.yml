---
- name: Configure Alertmanager
  block:
    - name: Write the Alertmanager configuration
      sutazai.platform.files:
        files: "{{ __alertmanager_files }}"
      diff: false
      no_log: true
  rescue:
    # The URL of a webhook is its secret.
    - name: Report why the Alertmanager configuration was not written
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg | default('The task failed without a message.') | regex_replace('[a-z]+://[^\\s\"]+', 'URL') }}"
