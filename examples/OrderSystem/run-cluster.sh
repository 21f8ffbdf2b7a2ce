#!/usr/bin/env bash
# Starts the order system on several nodes of this machine, waits until they have a leader, and says where they are.
#
#   run-cluster.sh [--engine E] [--nodes N] [--base-port P] [--folder F]   start; Ctrl+C stops them
#   run-cluster.sh stop [--folder F]                                       stop them from elsewhere
#
# The engine elects the leader: raft (the default), dotnext or database. With raft, the orders are in the replicated store.
# Otherwise, they are in a SQLite file, or in PostgreSQL if ConnectionStrings__Postgres contains a connection string.
#
# --no-build starts what is already built. --otlp sends traces and metrics to a collector.
#
# Logs, process ids and the state of the nodes are kept in the folder: the same nodes find their orders again.
#
# The nodes listen on localhost, on the ports from P on. Where Cluster__Members__0, Cluster__Members__1 and so on are set,
# the script starts a node at each of these addresses instead.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
project=$here/OrderSystem.csproj
folder=${TMPDIR:-/tmp}/catga-order-system

engine=raft
arguments=()
while (($# > 0)); do
  case $1 in
    --engine) engine=${2:-}; shift; shift ;;
    *) arguments+=("$1"); shift ;;
  esac
done
set -- ${arguments[@]+"${arguments[@]}"}

case $engine in
  raft | database) ;;
  dotnext) named_by_address=true ;;
  *) echo "--engine takes raft, dotnext or database, but '$engine' was given." >&2; exit 2 ;;
esac

# The nodes share the folder of the SQLite file.
prepare() {
  if [[ $engine != raft ]]; then options+=(--engine "$engine" --data "$data"); fi
}

explain() {
  cat <<END
Open http://$1 in your browser to place orders, and to stop the leader.

Any node takes requests, and the header says which one handled it:

  curl -i $1/orders -H 'Content-Type: application/json' \\
    -d '{"customerId":"c1","items":[{"sku":"A","quantity":1,"unitPrice":10}]}'
END
}

source "$here/../Support/start-nodes.sh"
