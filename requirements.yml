---
# For those who install the collection from Galaxy. A checkout needs none of this: the `ansible` package that
# requirements.txt pins brings these collections.
collections:
  - name: community.crypto
    version: ">=3.0.5"
  - name: community.general
    version: ">=11.4.2"
  - name: community.postgresql
    version: ">=4.2.0"
