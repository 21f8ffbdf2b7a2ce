#!/usr/bin/env bash
# Starts the team's tasks on several nodes of this machine, waits until they have a leader, and says where they are.
#
#   run-cluster.sh [--nodes N] [--base-port P] [--folder F]   start; Ctrl+C stops them
#   run-cluster.sh stop [--folder F]                          stop them from elsewhere
#
# --no-build starts what is already built. --otlp sends traces and metrics to a collector.
#
# There are two nodes, which listen on localhost, on the ports from P on. They share a file of SQLite in the folder. If the
# variable Postgres contains a connection string, they share that database instead.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
usual_nodes=2
project=$here/TeamTasks.csproj
folder=${TMPDIR:-/tmp}/catga-team-tasks

# Only one process may change the tables, so this happens before the nodes start.
prepare() {
  export Sqlite="Data Source=$data/team-tasks.db"
  dotnet "$program" migrate >"$folder/migrate.log" 2>&1 || { cat "$folder/migrate.log" >&2; exit 1; }
}

explain() { echo "Open http://$1 in your browser. Any node takes requests, and the README shows them."; }

source "$here/../Support/start-nodes.sh"
