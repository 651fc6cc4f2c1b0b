#!/bin/sh
# Fails if one of the migration's shovels on this node is not running, or is blocked by its target. The shovels serve both directions.
set -eu
# A node that is down has its own alert, and its shovels move to another node.
systemctl is-active --quiet rabbitmq-server || exit 0
stalled=$(/usr/lib/rabbitmq/bin/rabbitmqctl eval '
    Stalled = fun({running, Details}) -> proplists:get_value(blocked_status, Details) =:= blocked; (_) -> true end,
    [Shovel || Status <- rabbit_shovel_status:status(), {_, <<"sutazai-migration-", _/binary>>} = Shovel <- [element(1, Status)],
               Stalled(element(3, Status))].')
[ "$stalled" = "[]" ] || {
    echo "These shovels do not forward messages: $stalled. See the RabbitMQ log." >&2
    exit 1
}
