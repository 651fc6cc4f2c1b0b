---
extends: default
# What git tracks; the in-place link below .ansible would show every file a second time.
ignore:
  - .ansible/
  - .cache/
  - .config/molecule/inventory/group_vars/all/generated.yml
  - .config/molecule/inventory/group_vars/all/secrets.yml
  - .lab/
  - .venv/
  - .git/
  - changelogs/changelog.yaml
  - inventories/lab/group_vars/all/generated.yml
  - inventories/lab/group_vars/all/secrets.yml
rules:
  braces: {max-spaces-inside: 1}
  comments: {min-spaces-from-content: 1}
  comments-indentation: disable
  document-start: disable
  line-length: {max: 160, level: error}
  octal-values: {forbid-implicit-octal: true, forbid-explicit-octal: true}
  truthy: {allowed-values: ["true", "false"], check-keys: false}
