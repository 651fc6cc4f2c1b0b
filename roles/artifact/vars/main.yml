---
__artifact_shares_image: "{{ artifact_build == 'agent-image' and artifact_reuse_builds | bool and not artifact_bundle }}"
__artifact_deployed: "{{ __artifact_found.results | default([]) | last | default({'sha256': ''}) if __artifact_shares_image else {'sha256': ''} }}"
