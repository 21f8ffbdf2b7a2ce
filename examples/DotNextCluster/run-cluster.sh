#!/usr/bin/env bash
# Starts three nodes of the example on this machine, waits until they have a leader, and says what to try.
#
#   run-cluster.sh [--base-port P] [--folder F]   start; Ctrl+C stops them
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
base_port=5100
folder=${TMPDIR:-/tmp}/catga-dotnext-cluster
while (($# > 0)); do
  case $1 in
    --base-port) base_port=${2:?--base-port takes a number}; shift 2 ;;
    --folder) folder=${2:?--folder takes a path}; shift 2 ;;
    *) sed -n '2,4s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" >&2; exit 2 ;;
  esac
done

source "$here/../Support/ports.sh"
members=()
for node in 0 1 2; do members+=("http://localhost:$((base_port + node))"); done
require_free_ports "${members[@]}"

mkdir -p "$folder"
echo "Building the example …"
dotnet build "$here/DotNextCluster.csproj" -c Release -v quiet -nologo >"$folder/build.log" 2>&1 ||
  { cat "$folder/build.log" >&2; exit 1; }

nodes=()
stop_nodes() {
  echo "Stopping the nodes …"
  ((${#nodes[@]} > 0)) || return 0
  kill -TERM "${nodes[@]}" 2>/dev/null || true
  wait "${nodes[@]}" 2>/dev/null || true
}
trap stop_nodes EXIT
trap 'exit 0' INT TERM

# The build takes a while, in which another program may have started.
require_free_ports "${members[@]}"

# All nodes know the members and the secret. Nobody else may learn the secret.
for node in 0 1 2; do export "Cluster__Members__$node=${members[node]}"; done
Cluster__Secret=$(od -An -N32 -tx1 /dev/urandom | tr -d ' \n')
export Cluster__Secret
export Cluster__PersistentStatePath=$folder/state Printer=$folder/printer.txt
for node in 0 1 2; do
  # Use a separate process group, so that Ctrl+C reaches only this script, which then stops the nodes in order.
  set -m
  Cluster__LocalNodeEndpoint=${members[node]} \
    dotnet "$here/bin/Release/net11.0/DotNextCluster.dll" </dev/null >"$folder/node$node.log" 2>&1 &
  set +m
  nodes+=($!)
done

leader=none
for ((tries = 0; tries < 300; tries++)); do
  leader=$(curl -fs --noproxy '*' --max-time 2 "http://localhost:$base_port/leader") && [[ $leader != none ]] && break
  sleep 0.2
done
[[ $leader == http* ]] || { echo "The nodes have no leader. Their logs are in $folder." >&2; exit 1; }

cat <<END

The leader is $leader. Any node prints labels, and the answer names the node that did it:

  curl -X POST localhost:$base_port/labels/p1

Registered parcels are kept in DotNext's state machine, so they survive the loss of a node:

  curl -X POST localhost:$base_port/parcels/p1
  curl localhost:$base_port/parcels

Only the leader changes the roll; the others answer 421 and name the leader:

  curl -i -X POST localhost:$base_port/roll

All that was printed is in $folder/printer.txt, the logs are beside it. Ctrl+C stops all nodes.
END
wait
