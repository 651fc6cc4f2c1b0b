"""Copies backups to an S3 bucket with restic, and tests them. Managed by Ansible (sutazai.platform.offsite)."""
