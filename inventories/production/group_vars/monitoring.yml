---
# Hosts that run Prometheus and Alertmanager (docs/alerts.md).

# Alert receivers. Each takes the settings described in the Alertmanager manual. Without a receiver, alerts appear only on the status page.
# alertmanager_receivers:
#   - email:
#       to: operators@example.com
#       from: alerts@example.com
#       smarthost: mail.example.com:587
#       auth_username: alerts
#       auth_password: "{{ vault_mail_password }}"

# An external dead man's switch. It must raise an alarm when Alertmanager stops calling this webhook.
# alertmanager_watchdog:
#   webhook: {url: "https://watchdog.example.com/sutazai"}
