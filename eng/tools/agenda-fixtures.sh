# The part of eng/tools/make-release-fixtures that runs the program in tests/Fixtures/Agenda. That script reads this file.
#
# shellcheck shell=bash disable=SC2154

# Stores jobs, delayed commands and a fencing token, and writes down what the release finds: NAME [SETTING=VALUE …]
make_jobs() {
    local name=$1 century=3153600000 job token waiting failed
    shift
    mkdir "$work/$name"
    start Agenda "$work/$name" 1 "$@" HasTrouble=true ${1:+CreatesTables=true}
    send POST /tokens
    token=$id

    for job in works fails-once; do
        send POST "/jobs/$job" '' '{"text":"36500.00:00:00","maxAttempts":1}'
        send POST "/jobs/$job/run"
    done
    send POST /jobs/paused '' '{"text":"30 2 1 1 *","timeZone":"Europe/Berlin","runsAllMissed":true}'
    send POST /jobs/paused/pause
    send POST '/later/done?seconds=0'
    send POST "/later/cancelled?seconds=$century"
    send POST "/runs/$id/cancel"
    send POST "/later/waits?seconds=$century"
    waiting=$id
    send POST '/later/hangs?seconds=0'
    until_true answer_has /runs/works Succeeded
    until_true answer_has /runs Succeeded
    until_true answer_has /runs Running
    until_true answer_has /failed-runs Failed
    failed=$(curl -fs "$first/failed-runs" | jq -r '.[0].id')

    # This command becomes due while no node runs. The leader leaves its lease behind.
    send POST '/later/overdue?seconds=5'
    stop KILL
    keep "$name"

    start Agenda "$work/$name" 1 "$@"
    until_true answer_has /notes overdue
    until_true all_runs_end
    {
        ask GET /notes
        ask GET /jobs
        for job in '' works fails-once paused; do ask GET "/runs/$job"; done
        ask GET /failed-runs
        ask POST "/tokens/$((token - 1))"
        ask POST /leader/token
        ask POST "/tokens/$token"
        ask POST "/runs/$waiting/cancel"
        ask POST "/runs/$failed/retry"
        until_true answer_has /runs/fails-once Succeeded
        ask GET /failed-runs
        ask GET /runs
        ask GET /notes
        [ $# = 0 ] || ask GET /tables
    } > "$target/$name.jsonl"
    stop TERM
}

all_runs_end() { [ "$(curl -fs "$first/runs" | grep -o Succeeded | wc -l)" = 3 ]; }

# examples/Support/rabbitmq.sh starts its processes with this function: NAME COMMAND …
start_process() {
    shift
    "$@" >> "$work/log" 2>&1 &
    servers+=($!)
    names_port=$ERL_EPMD_PORT
}

ask_broker() {
    HOME=$work/rabbitmq ERL_EPMD_PORT=$names_port "$(dirname "$(find_rabbitmq)")/rabbitmqctl" \
        --quiet --node example@localhost "$@"
}

take() { curl -fsS --max-time 60 -X POST "$first/queues/$1/take"; }

# Leaves a message in each kind of queue, and stores them with the declarations: NAME FAILED-SUFFIX [SETTING=VALUE …]
make_queues() {
    local name=$1 queue=$1-$release suffix=$2
    shift 2
    local settings=("$@" RabbitMq="$broker" Bus__Exchange="$queue-exchange")
    mkdir "$work/$name"
    start Agenda "$work/$name" 1 "${settings[@]}" Bus__Queue="$queue" HasTrouble=true
    send POST /announcements/fails-for-good
    until_true answer_has /failed-messages fails-for-good
    ask GET /failed-messages > "$target/$name.jsonl"
    take "$queue.retry.2s" > "$work/messages" &
    send POST /announcements/fails-once
    wait $!
    take "$queue$suffix" >> "$work/messages"
    stop TERM

    # Another service sends a message while this one is down.
    start Agenda "$work/$name" 1 "${settings[@]}" Bus__Queue=sender
    send POST /announcements/waits
    take "$queue" >> "$work/messages"
    stop TERM

    # An exchange with a colon belongs to a type of MassTransit.
    ask_broker export_definitions "$work/$name/definitions.json"
    jq --slurpfile messages "$work/messages" --arg queue "$queue" '{
        exchanges: [.exchanges[] | select(.name | startswith($queue) or contains(":"))],
        queues: [.queues[] | select(.name | startswith($queue))],
        bindings: [.bindings[] | select(.destination | startswith($queue))],
        $messages }' "$work/$name/definitions.json" > "$target/$name.json"
}

make_agenda() {
    make_jobs jobs-in-store
    make_jobs jobs-in-database Database='Data Source=agenda.db'

    local folder=$work
    # shellcheck source=examples/Support/rabbitmq.sh
    source examples/Support/rabbitmq.sh
    start_rabbitmq 11810
    broker=$RabbitMq
    unset RabbitMq
    until_true grep -q 'Starting broker.*completed' "$work/log"
    make_queues queues .failed
    make_queues masstransit-queues _error Bus__UsesMassTransit=true
}
