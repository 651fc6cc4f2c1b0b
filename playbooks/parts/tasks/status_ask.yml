---
# Asks this host by the verify of status_role, and keeps what it says for the report's row status_component: the refusal, and what
# status_says makes of what verify has registered.
- name: Run the health check and record the result
  block:
    - name: Run the role's health check
      ansible.builtin.include_role:
        name: "sutazai.platform.{{ status_role }}"
        tasks_from: verify
        public: true
    - name: Record that the health check passed
      ansible.builtin.set_fact:
        __status_refusal: ""
  rescue:
    - name: Record the health check's error
      ansible.builtin.set_fact:
        __status_refusal: "{{ ansible_failed_result.msg | default('unknown') | sutazai.platform.masked | trim }}"

- name: Record the component's status
  ansible.builtin.set_fact:
    __status_said: "{{ __status_said | default({}) | combine({status_component: {'refusal': __status_refusal} | combine(status_says)}) }}"
