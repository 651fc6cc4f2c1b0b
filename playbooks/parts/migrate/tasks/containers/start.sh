#!/usr/bin/env bash
# Usage: start.sh FILE
# Starts the containers in FILE, and deletes it. Each line has a name and a restart policy, or the word gateway.
# Prints the containers that are not ready. They fail nothing, because they may have been broken before.
set -eu -o pipefail
mapfile -t names < <(awk '$2 != "gateway" { print $1 }' "$1" | sort --unique)

having() {
    docker container inspect --format "{{if $1}}{{slice .Name 1}}{{end}}" "${names[@]}" | xargs
}
health() {
    having "and .State.Running (index .State \"Health\") (eq .State.Health.Status \"$1\")"
}
crashed='and (not .State.Running) (ne (print .State.ExitCode) "0")'

if [ ${#names[@]} -gt 0 ]; then
    # The first line of a container has its original policy.
    awk '$2 != "gateway" && !seen[$1]++' "$1" | while read -r name policy; do docker update --restart="$policy" "$name"; done >/dev/null
    docker start "${names[@]}" >/dev/null
    # Docker knows no dependencies, so a container may exit until another one is ready.
    starting=yes
    while [ -n "$starting" ] && [ $SECONDS -lt 300 ]; do
        sleep 1
        starting=$(health starting)
        having "$crashed" | xargs --no-run-if-empty docker start >/dev/null
    done
    echo "$(having "$crashed") $(health starting) $(health unhealthy)" | xargs
fi
# A gateway such as nginx keeps the containers' old addresses.
awk '$2 == "gateway" { print $1 }' "$1" | xargs --no-run-if-empty docker restart -t 2 >/dev/null
rm "$1"
