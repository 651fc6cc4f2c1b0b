---
# pgBackRest's settings for the role offsite, which does not read another role's variables.
offsite_postgresql_passphrase: "{{ pgbackrest_cipher_passphrase | default('') }}"
offsite_postgresql_stanza: "{{ pgbackrest_stanza | default(platform_postgresql_scope | default('postgresql')) }}"
offsite_postgresql_repository_directory: "{{ pgbackrest_repository_directory | default('/var/lib/pgbackrest') }}"
offsite_postgresql_superuser: "{{ pgbackrest_postgresql_superuser | default(platform_postgresql_superuser | default('postgres')) }}"
