#!/usr/bin/env bash
# Starts the team's tasks and the shipping service on this machine, with a RabbitMQ server between them.
#
#   run-with-shipping.sh [--base-port P] [--folder F]   start; Ctrl+C stops them
#   run-with-shipping.sh stop [--folder F]              stop them from elsewhere
#
# The team's tasks have the port P, and the shipping service has the next one. --no-build starts what is already built.
# --otlp sends traces to a collector. --nodes N starts several replicas of the team's tasks.
#
# The data is in files of SQLite in the folder. If the variable RabbitMq contains the address of a server, such as
# amqp://guest:guest@localhost, the services use that one.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
usual_nodes=1
project=$here/TeamTasks.csproj
folder=${TMPDIR:-/tmp}/catga-two-services

source "$here/../Support/rabbitmq.sh"

check() {
  shipping=http://localhost:$((base_port + nodes))
  require_free_ports "$shipping"
  [[ -n ${RabbitMq:-} ]] || find_rabbitmq >/dev/null
}

prepare() {
  local shipping_program
  shipping_program=$(build_program "$here/../Shipping/Shipping.csproj")
  require_free_ports "$shipping"
  [[ -n ${RabbitMq:-} ]] || start_rabbitmq $((base_port + nodes + 1))
  Sqlite="Data Source=$data/shipping.db" ASPNETCORE_URLS=$shipping \
    start_process shipping dotnet "$shipping_program" ${options[@]+"${options[@]}"}
  export Sqlite="Data Source=$data/team-tasks.db"
  dotnet "$program" migrate >"$folder/migrate.log" 2>&1 || { cat "$folder/migrate.log" >&2; exit 1; }
  await_ready shipping "$shipping/health" Healthy
}

explain() {
  cat <<END
Order a parcel at the shipping service:

  curl --json '{"contents":"2 cups","recipient":"Ben"}' ${shipping#http://}/parcels

Open http://$1 in your browser, show the tasks, and complete the one to pack the parcel. Then see that the
parcel was handed over:

  curl ${shipping#http://}/parcels
END
}

source "$here/../Support/start-nodes.sh"
