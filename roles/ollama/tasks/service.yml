---
- name: Start and enable Ollama and its watchdog
  sutazai.platform.clustered_service:
    name: ollama
    restart_paths: "{{ __ollama_restart_paths }}"
    units: [{name: ollama-watchdog, restart_paths: ["{{ __ollama_watchdog }}", "{{ __ollama_watchdog_unit }}"], on_stale: restart}]
  register: __ollama_service
