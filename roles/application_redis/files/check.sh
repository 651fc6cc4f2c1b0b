#!/bin/sh
# Managed by Ansible (sutazai.platform.application_redis).
# Prints the problems of an application's Redis on this host. Fails after 3 minutes of problems, so that a failover raises no alert.
set -u
password_file=$1 server=$2 sentinel=$3 name=$4 failing=$5
IFS= read -r REDISCLI_AUTH <"$password_file"
export REDISCLI_AUTH

query() {
    timeout 10 redis-cli --user admin --no-auth-warning -s "$@" 2>&1
}

problems=$(
    query "$server" INFO | awk -F '[:\r]' '
        { info[$1] = $2 }
        END {
            if (!("role" in info)) print "The server does not respond."
            if (info["master_link_status"] == "down") print "The replica has no link to a master."
            if (info["aof_last_write_status"] == "err") print "The server cannot write to its disk."
            if (info["maxmemory_policy"] == "noeviction" && info["used_memory"] > 0.9 * info["maxmemory"])
                print "The data uses more than 90 % of maxmemory. At 100 %, Redis rejects writes."
        }'
    quorum=$(query "$sentinel" SENTINEL CKQUORUM "$name")
    [ "${quorum%% *}" = OK ] || echo "The sentinel is down or has no quorum."
)
if [ -z "$problems" ]; then
    [ ! -e "$failing" ] || rm -f "$failing"
    exit 0
fi
echo "$problems"
[ -e "$failing" ] || touch "$failing" || exit 1
[ -z "$(find "$failing" -mmin +3)" ]
