---
# The controller has the originals, and the applications' volumes are in other directories.
- name: Delete the copies of the applications' mounted files
  sutazai.platform.files:
    files: >-
      {{ [applications_directory] | product(applications_plan | map(attribute='name')) | map('path_join')
         | map('community.general.dict_kv', 'path') | map('combine', {'state': 'absent'}) | list }}
