---
# Passwords of every component with quotes, %, #, $, \, a space and umlauts (where the component takes them), for a run of the whole lab:
#
#   cp tests/e2e/odd_passwords.yml inventories/lab/group_vars/all/secrets.yml   # before the lab's first run; `make lab` adds the tokens
#   make lab-down && rm -rf .lab/state                                          # an earlier lab's authority has another passphrase
#   make e2e
#
# That applies them, applies them again with changed=0, and logs in at each cluster. Afterwards: make lab-down, and remove that file.
pki_ca_passphrase: '01''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
rabbitmq_erlang_cookie: '02''a"b %s#c $HOME ${x} \n\g;:@/?&=|z'
rabbitmq_admin_password: '03''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
rabbitmq_application_password: '04''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
redis_admin_password: '05''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
redis_replication_password: '06''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
redis_sentinel_password: '07''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
redis_application_password: '08''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
patroni_superuser_password: '09''a"b %s#c $HOME ${x} \n\g;:@/?&=|z'
patroni_replication_password: '10''a"b %s#c $HOME ${x} \n\g;:@/?&=|z'
patroni_rewind_password: '11''a"b %s#c $HOME ${x} \n\g;:@/?&=|z'
patroni_rest_password: '12''a"b %s#c $HOME ${x} \n\g;:@/?&=|z'
patroni_application_password: '13''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
pgbouncer_auth_password: '14''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
pgbackrest_cipher_passphrase: '15''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
celery_rabbitmq_password: '16''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
autoscaler_rabbitmq_password: '17''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
flower_rabbitmq_password: '18''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
flower_password: '19''a"b %s#c $HOME ${x} \n\g;:@/?&=|z'
registry_password: '20''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
prometheus_password: '21''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
redis_metrics_password: '22''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
otel_collector_password: '23''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
celery_history_password: '24''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
celery_memory_password: '43''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
agent_history_password: '25''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
agent_rabbitmq_password: '41''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
agent_redis_password: '42''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
neo4j_password: '26''a"b %s#c $HOME ${x} \n\g;:@/?&=ü€|z'
