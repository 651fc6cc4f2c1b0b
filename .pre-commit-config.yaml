---
# `pre-commit install` once; the tools are those of .venv, so the versions are the ones CI uses.
repos:
  - repo: local
    hooks:
      - {id: ruff-check, name: ruff check, entry: .venv/bin/ruff check --fix, language: system, types: [python]}
      - {id: ruff-format, name: ruff format, entry: .venv/bin/ruff format, language: system, types: [python]}
      - {id: yamllint, name: yamllint, entry: .venv/bin/yamllint --strict, language: system, types: [yaml]}
      - id: rules
        name: the project's own rules
        entry: .venv/bin/python -m pytest --quiet -m quick tests/quality
        language: system
        pass_filenames: false
