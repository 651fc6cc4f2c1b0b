---
jaeger_artifact_member: jaeger # as the lab builds it
jaeger_page_directory: "{{ lab_directory }}/../lab/traces"
