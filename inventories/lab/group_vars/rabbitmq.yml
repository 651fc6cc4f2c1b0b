---
# As production's: docs/run/workers.md says what Celery's workers need.
rabbitmq_users:
  - name: application
    password: "{{ rabbitmq_application_password }}"
    permissions: [{vhost: /}]
  - name: celery
    password: "{{ celery_rabbitmq_password }}"
    permissions:
      - vhost: /
        configure: ^(celery.*|.*celery\.pidbox)$
        write: ^(celery.*|.*celery\.pidbox|tasks|inference|health|processing|training|history|ai\.tasks\..*)$
        read: ^(celery.*|.*celery\.pidbox|tasks|inference|health|processing|training|history|ai\.tasks\..*|dead\-letters)$
  - name: autoscaler
    password: "{{ autoscaler_rabbitmq_password }}"
    tags: [management]
    permissions: [{vhost: /, configure: ^$, write: ^$, read: ^$}]
  - name: flower
    password: "{{ flower_rabbitmq_password }}"
    permissions:
      - vhost: /
        configure: ^(celeryev.*|.*celery\.pidbox)$
        write: ^(celeryev.*|.*celery\.pidbox)$
        read: ^(celeryev.*|.*celery\.pidbox)$
