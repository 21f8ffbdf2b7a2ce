#!/usr/bin/env bash
# Starts the SignalR server on several nodes of this machine, waits until they have a leader, and says what to try.
#
#   run-cluster.sh [--nodes N] [--base-port P] [--folder F]   start; Ctrl+C stops them
#   run-cluster.sh stop [--folder F]                          stop them from elsewhere
#
# --no-build starts what is already built.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
project=$here/SignalRServer.csproj
folder=${TMPDIR:-/tmp}/catga-signalr

prepare() { :; }

explain() {
  cat <<END
Connect a device to the last node:

  dotnet run --project examples/SignalRDevice -- ${members[nodes - 1]} acme/door

Any node passes a command to it, and returns its reply:

  curl -X POST $1/devices/door/unlock -H 'X-Demo-Login: acme/ada'
END
}

source "$here/../Support/start-nodes.sh"
