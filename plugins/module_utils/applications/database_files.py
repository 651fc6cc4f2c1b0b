"""Recognises mounts with a database's files, which need the locks and the latency of a local disk."""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from typing import Any

from .report import Service

SERVER_IMAGE = re.compile(
    r"postgres(ql)?|postgis|pgvector|pgvecto-rs|timescaledb(-ha)?|paradedb|cockroach|mysql(-server)?|mariadb|"
    r"percona(-server.*)?|mongo(db.*)?|redis(-stack(-server)?)?|valkey|keydb|dragonfly|falkordb|rabbitmq|nats|"
    r"(cp-)?(kafka|zookeeper)|redpanda|etcd|consul|neo4j|memgraph|arangodb|couchdb|couchbase|surrealdb|cassandra|"
    r"scylla|clickhouse(-server)?|influxdb|questdb|prometheus|victoria-metrics|loki|elasticsearch|opensearch|solr|"
    r"meilisearch|typesense|qdrant|chroma|weaviate|milvus|minio"
)
SERVER_PATH = re.compile(
    r"(/(var/lib|bitnami)/(postgresql|pgsql|mysql|mariadb|mongodb|redis|valkey|rabbitmq|kafka|etcd|neo4j|cassandra|"
    r"clickhouse|influxdb2?|weaviate|milvus)|/usr/share/(elastic|open)search/data|/data/(config)?db|/var/opt/mssql|"
    r"/opt/oracle/oradata|/qdrant/storage|/chroma/chroma|/meili_data|/pgdata)(/|$)"
)
# A server's data directory is configurable, so all its other writable mounts count as data.
OTHER_FILES = re.compile(
    r"^/etc/|/(backups?|dumps?|snapshots|import|export|logs?|conf|config|certs|scripts|docker-entrypoint-initdb\.d)/?$"
)
SQLITE_IMAGES = ("grafana", "grafana-oss", "n8n", "open-webui", "flowise", "uptime-kuma", "gitea", "tabby")
SQLITE_NAME = re.compile(r"sqlite|/[\w.-]+\.db$", re.IGNORECASE)
SQL_SERVER = re.compile(r"(postgres(ql|db)?|mysql(db)?|mariadb|mssql)($|://)")


def program(service: Service) -> str:
    """The image's name without registry, owner and version."""
    return re.split("[:@]", service.get("image", "").rpartition("/")[2])[0]


def of_server(service: Service, mount: Mapping[str, Any]) -> bool:
    target = mount["target"]
    if mount.get("read_only") or OTHER_FILES.search(target):
        return False
    return bool(SERVER_IMAGE.fullmatch(program(service)) or SERVER_PATH.match(target))


def may_use_sqlite(service: Service, seed: str) -> bool:
    texts = [*filter(None, service.get("environment", {}).values()), *service.get("command", [])]
    texts += [f"/{name}" for name in os.listdir(seed)] if seed else []
    # Open WebUI keeps its vectors in SQLite even if it has a database server.
    uses_server = program(service) != "open-webui" and any(map(SQL_SERVER.match, texts))
    return (program(service) in SQLITE_IMAGES and not uses_server) or any(map(SQLITE_NAME.search, texts))
