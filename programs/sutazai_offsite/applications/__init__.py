"""Backs up and restores single applications. The role application_backups runs this package."""
