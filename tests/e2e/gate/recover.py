"""Destroys two hosts. The survivor is PostgreSQL's asynchronous standby, which Patroni would never promote."""

import json
import re
import time

from tests.e2e.ledger import eventually
from tests.e2e.small_lab import HOSTS, docker, make_hosts, on_host, play

#: The plan announces the loss of the last writes, and of no earlier ones.
ALLOWED_LOSS_SECONDS = 5


def make_the_applications_redis_a_replica(host):
    def redis(socket, command):
        login = "REDISCLI_AUTH=$(cat /etc/application-redis/shop/admin-password)"
        return on_host(host, f"{login} redis-cli -s /run/{socket} --user admin {command}")

    server = "application-redis/shop/redis.sock"
    if redis(server, "role").startswith("master"):
        redis("application-redis-sentinel/shop/sentinel.sock", "sentinel failover shop")
    eventually(lambda: "master_link_status:up" in redis(server, "info replication"), f"a replica on {host}")


def test_hosts_that_still_run_are_not_recovered(ledger):
    members = json.loads(on_host(HOSTS[0], "patronictl -c /etc/patroni/config.yml list --format=json"))
    (survivor,) = [member["Member"] for member in members if member["Role"] == "Replica"]
    lost = [host for host in HOSTS if host != survivor]
    assert "still has the platform's files" in play("recover", f"-erecover_lost_hosts={','.join(lost)}", fails=True)
    make_the_applications_redis_a_replica(survivor)
    ledger.wait_for_service()
    destroyed = time.time()
    docker("rm --force --volumes", *lost)
    ledger.stop()
    ledger.forget(destroyed - ALLOWED_LOSS_SECONDS)
    ledger.notes |= {"lost": lost, "survivor": survivor}


def test_the_plan_names_the_losses_and_the_recovery_follows_it(idle_ledger, platform):
    make_hosts()
    survivor, option = idle_ledger.notes["survivor"], f"-erecover_lost_hosts={','.join(idle_ledger.notes['lost'])}"
    if not (plan := idle_ledger.notes.get("plan")):
        plan = idle_ledger.notes["plan"] = play("recover", option, fails=True)
    assert f"Transactions that {survivor} had not received" in plan and f"For shop, {survivor} is promoted" in plan
    has_backups = survivor in [node.name for node in platform.group("backup")]
    consent = [] if has_backups else ["-eoffsite_take_over=postgresql,applications"]  # as the manual asks
    play("recover", option, *consent, "-e", re.findall(r"recover_confirm=recover-\w{8}", plan)[-1])
    del idle_ledger.notes["plan"]
