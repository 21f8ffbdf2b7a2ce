# The part of eng/tools/make-release-fixtures that runs the program in tests/Fixtures/Depot. That script reads this file.
#
# shellcheck shell=bash disable=SC2154

guid() { printf '00000000-0000-0000-0000-%012d' "$1"; }

# Sends the same three orders with send or ask. The events of two of them have a handler that fails.
depot_orders() {
    "$1" POST "/orders/ann/fails?id=$(guid 1)"
    "$1" POST "/orders/bob/fails-for-good?id=$(guid 2)"
    "$1" POST "/orders/ann/works?id=$(guid 3)"
}

# Sends an order with an idempotency key, which belongs to the user who sends it: COMMAND USER
keyed_order() { "$1" POST "/users/$2/orders/carol/keyed" one-key; }

# Records the effects when a step is done and no work is left: STEP
ask_steps_after() {
    until_true answer_has /steps "$1"
    until_true answer_has /idle true
    ask GET /steps
}

# Stores runs in every state, half-delivered events and fencing tokens: NAME [SETTING=VALUE …]
store_work() {
    local name=$1 never=2126-01-01T00:00:00Z
    shift
    local settings=("$@" HasTrouble=true Catga__Jobs__QueueLimits__picks=0 Catga__Jobs__StopTimeout=00:00:00
        Catga__Jobs__TotalQueueLimits__exports=1 Catga__Outbox__MaxAttempts=1000 Catga__Outbox__MaxRetryDelay=00:00:01)
    mkdir "$work/$name"

    # This job misses runs while no process runs, and skips runs while its first one hangs.
    start Depot "$work/$name" 1 "${settings[@]}"
    send POST /jobs/hangs '' '{"text":"00:00:01"}'
    until_true answer_has /runs Skipped
    stop TERM
    sleep 2
    start Depot "$work/$name" 1 "${settings[@]}"
    until_true answer_has /runs Missed
    until_true answer_has /runs 'Page 1 of 2'
    send POST /jobs/hangs/pause

    keyed_order send ann
    depot_orders send
    send POST /tokens/7
    send POST /later/picked/overdue?at=2026-01-01T00:00:00Z
    send POST "/later/picked/waits?at=$never"
    send POST "/later/picked/cancelled?at=$never"
    send POST "/runs/$id/stop"

    # Only runs that stay have explicit IDs, because a queue forgets such a run a day after it succeeds.
    send POST /enqueue/shipped/works
    send POST "/enqueue/shipped/fails-for-good?id=$(guid 4)"
    send POST "/enqueue/shipped/fails?id=$(guid 5)"
    until_true answer_has /runs 'The gate is closed'
    send POST /enqueue/shipped/blocked
    send POST /enqueue/shipped/blocked
    until_true answer_has '/runs?queue=shipments' Skipped

    until_true answer_has /outbox '"pending":1,.*The shelf is empty'
    until_true answer_has /steps 'mailed: fails".*packed: works.*reminded: works'
    stop KILL
    keep "$name"
}

# Writes down what the release finds, and how it finishes the work: NAME [SETTING=VALUE …]
answer_work() {
    local name=$1 prefix
    shift
    start Depot "$work/$name" 1 "$@"
    {
        ask_steps_after 'exported: hangs'
        ask GET /runs
        ask GET /queues
        ask GET /outbox
        depot_orders ask
        keyed_order ask ann
        ask POST "/orders/ann/another?id=$(guid 3)"
        ask POST "/enqueue/shipped/fails?id=$(guid 5)"
        ask POST "/enqueue/shipped/another?id=$(guid 5)"
        ask POST /tokens/6
        ask POST /tokens/7

        # A new run waits behind the stored ones with its key.
        ask POST "/enqueue/shipped/new?id=$(guid 6)"
        until_true answer_has /queues '"blocked":2'
        ask GET /queues
        ask POST "/runs/$(guid 5)/retry"
        ask_steps_after 'shipped: new'
        ask POST "/runs/$(guid 4)/retry"
        ask POST /outbox/replay
        ask POST "/orders/ann/new?id=$(guid 7)"
        ask_steps_after 'reminded: new.*shipped: fails-for-good'
        ask GET /outbox
        if [[ $name == work-in-database* ]]; then
            for prefix in service catga/key/ application/; do ask GET "/fences?prefix=$prefix"; done
            ask GET /tables
        fi

        # Another user does not get the stored reply, so this order is the second one of its customer.
        keyed_order ask bob
    } > "$target/$name.jsonl"
    stop TERM
}

# The tests find this data by the names that it has in earlier releases.
make_work() {
    local database='Database=Data Source=depot.db'
    store_work work-in-database-defaults-2 "$database" CreatesTables=true
    answer_work work-in-database-defaults-2 "$database"
    # With this limit, a snapshot contains some of the runs, and the log contains the others.
    store_work work-in-store-defaults-2 Recorder__Raft__SnapshotEveryEntries=40
    answer_work work-in-store-defaults-2
}

# Prints what a store says about the fence of the gate: NAME TOKEN
ask_fence() {
    if [[ $1 == *database ]]; then ask GET "/gates/fences?token=$2"; else ask POST "/gates/north/fence?token=$2"; fi
}

# Stores a paused queue and the fence of a keyed task, and writes down what the release finds: NAME [SETTING=VALUE …]
make_pauses() {
    local name=$1 token
    shift
    local settings=("$@" HasGates=true)
    mkdir "$work/$name"
    start Depot "$work/$name" 1 "${settings[@]}" ${1:+CreatesTables=true}
    send POST /queues/picks/pause
    send POST /enqueue/picked/paused
    send POST /gates/north
    until_true answer_has /steps 'opened: north'
    token=$(curl -fs "$first/gates/north/token")
    stop KILL
    keep "$name"

    start Depot "$work/$name" 1 "${settings[@]}"
    {
        ask GET /queues
        ask_fence "$name" $((token - 1))
        ask_fence "$name" "$token"

        # The next holder replaces the stored token. The queue stays paused while the key waits for its lock.
        ask POST /gates/north
        until_true answer_has /steps 'opened: north.*opened: north'
        ask GET /steps
        ask_fence "$name" "$token"
        ask POST /queues/picks/resume
        ask_steps_after 'picked: paused'
        ask GET /queues
    } > "$target/$name.jsonl"
    stop TERM
}

# Stores results, timers, a queue hold, a rate stamp, a paused key and the fence of a claim: NAME [SETTING=VALUE …]
# It sets the variables location and token.
store_results() {
    local name=$1 timer
    shift
    mkdir "$work/$name"
    start Depot "$work/$name" 1 "$@" HasTrouble=true Now=2027-01-01T00:00:00Z

    send POST "/results/tea?id=$(guid 1)"
    send POST "/results/invalid?id=$(guid 2)"
    send POST "/results/large?id=$(guid 3)"
    location=$(curl -fsS -o /dev/null -w '%header{location}' -H 'Idempotency-Key: quote' --json '{"text":"cup"}' \
        "$first/quotes")
    until_true answer_has "$location" succeeded
    until_true answer_has /idle true

    for timer in kept replaced canceled; do send POST "/timers/order-1/$timer/$timer?at=2027-01-01T12:00:00Z"; done
    send POST /unload/held
    until_true answer_has /queues '"heldUntil":"'
    send POST /enqueue/shipped/first
    until_true answer_has /steps 'shipped: first'
    send POST /enqueue/shipped/throttled

    send POST /gates/south
    until_true answer_has /steps 'opened: south'
    send POST /gates/south/pause
    send POST /docks/east
    token=$(curl -fs "$first/docks/token")
    stop KILL
    keep "$name"
}

# Prints what a store says about the fence of the claim: NAME TOKEN
ask_claim() {
    if [[ $1 == *database ]]; then
        ask GET "/gates/fences?token=$2"
    else
        ask POST "/gates/east/fence?task=/Dock&token=$2"
    fi
}

# Stores the data, and writes down what the release finds half an hour later: NAME [SETTING=VALUE …]
make_results() {
    local name=$1 location token number
    shift
    local settings=("$@" HasGates=true Catga__Jobs__QueueRatesPerHour__shipments=1)
    store_results "$name" "${settings[@]}" ${1:+CreatesTables=true}

    start Depot "$work/$name" 1 "${settings[@]}" Now=2027-01-01T00:30:00Z
    until_true answer_has /queues '"isThrottled":true'
    {
        ask GET /queues
        ask GET /runs
        for number in 1 2 3; do ask GET "/results/$(guid "$number")"; done
        ask GET "$location"
        ask POST /quotes quote '{"text":"cup"}'

        # The owner and the name of a timer still identify its run.
        ask POST '/timers/order-1/replaced/replacement?at=2027-01-01T11:00:00Z'
        ask DELETE /timers/order-1/canceled

        # The next claim replaces the stored token.
        ask_claim "$name" $((token - 1))
        ask_claim "$name" "$token"
        ask POST /docks/east
        ask_claim "$name" "$token"

        # The node starts a key that is listed later, but not the paused one. Its fence rejects every token.
        ask POST /gates/south
        ask POST /gates/north
        until_true answer_has /steps 'opened: north'
        ask GET /steps
        [[ $name == *database ]] || ask POST '/gates/south/fence?token=9223372036854775806'

        # This pause changes nothing in the store. It waits until the node has the key.
        ask POST /gates/south/pause
        ask POST /gates/south/resume
        until_true answer_has /steps 'opened: south.*opened: south'
        ask GET /steps

        # The timers fire, and the hold ends. The rate limit does not use the date, so its queue keeps waiting.
        ask POST '/clock?now=2027-01-01T13:00:00Z'
        until_true answer_has /steps 'timed: kept.*timed: replacement.*unloaded: held'
        ask GET /steps
    } > "$target/$name.jsonl"
    stop TERM
}

# Stores failure events, detached timer runs, and the last errors and callers of runs: NAME [SETTING=VALUE …]
# It adds the status paths of two callers to the array locations.
store_failures() {
    local name=$1 caller
    shift
    mkdir "$work/$name"
    start Depot "$work/$name" 1 "$@" HasTrouble=true Now=2027-01-01T00:00:00Z Catga__Jobs__StopTimeout=00:00:00

    # One failure event is handled, one is a dead letter, and two wait in a paused queue.
    send POST "/refunds/enqueue/handled?id=$(guid 1)"
    send POST "/refunds/enqueue/fails-for-good?id=$(guid 2)"
    until_true answer_has /steps 'compensated: handled'
    until_true answer_has '/runs?state=Failed' 'The shelf is empty'
    send POST /queues/picks/pause
    send POST "/refunds/enqueue/invalid?id=$(guid 3)"
    send POST "/refunds/enqueue/thrown?id=$(guid 4)"
    until_true answer_has '/runs?queue=picks&state=Waiting' '"Waiting".*"Waiting"'

    # Both callers use the same key, so the second run gets the alternate ID.
    for caller in ann bob; do
        locations+=("$(curl -fsS -o /dev/null -w '%header{location}' -H 'Idempotency-Key: refund' \
            --json '{"text":"busy"}' "$first/refunds?caller=$caller")")
        until_true answer_has "${locations[-1]}?caller=$caller" 'The bank is busy'
    done

    # Both runs hang. The successor of the first one detaches it now, and that of the second one is not due yet.
    send POST '/inspections/detached?next=2027-01-01T00:00:00Z'
    send POST '/inspections/interrupted?next=2027-01-01T01:00:00Z'
    until_true answer_has /steps 'rescheduled: detached'
    until_true answer_has '/runs?state=Waiting' Reschedule
    send POST /queues/exports/pause

    # After kill -9, each test would wait for the heartbeat timeout of the hanging runs.
    stop TERM
    keep "$name"
}

# Stores the data, and records what the release finds half an hour later: NAME [SETTING=VALUE …]
make_failures() {
    local name=$1 locations=()
    shift
    local settings=("$@" HasGates=true HasRefunds=true)
    store_failures "$name" "${settings[@]}" ${1:+CreatesTables=true}

    start Depot "$work/$name" 1 "${settings[@]}" Now=2027-01-01T00:30:00Z
    until_true answer_has /runs Refund
    {
        # Each caller sees only its own run, and a repeated request adds none.
        ask GET "${locations[0]}?caller=ann"
        ask GET "${locations[1]}?caller=bob"
        ask GET "${locations[0]}?caller=bob" | jq --compact-output '.answer |= {code}'
        ask POST '/refunds?caller=ann' refund '{"text":"busy"}'
        ask POST '/refunds?caller=bob' refund '{"text":"busy"}'
        ask GET /runs
        ask GET /queues

        # Only the dead letter can be retried, because the other failed runs have failure events.
        ask POST /runs/retry
        ask POST /queues/picks/resume

        # The stored worker ID shows that the successor can detach the interrupted run, instead of replacing it.
        ask POST '/clock?now=2027-01-01T02:00:00Z'
        until_true answer_has /steps 'fails-for-good.*invalid.*thrown.*rescheduled: interrupted'
        ask GET /steps

        # The detached runs finish with their original CurrentRun.Id, and do not move their timers.
        ask POST /queues/exports/resume
        ask_steps_after 'inspected: detached.*inspected: interrupted'
        ask POST '/clock?now=2027-01-01T14:00:00Z'
        ask_steps_after 'timed: detached.*timed: interrupted'
        ask GET /queues
    } > "$target/$name.jsonl"
    stop TERM
}

# Stores the events of stopped and discarded runs: NAME [SETTING=VALUE …]
store_stops() {
    local name=$1 never=2126-01-01T00:00:00Z
    shift
    mkdir "$work/$name"
    start Depot "$work/$name" 1 "$@" HasTrouble=true Now=2027-01-01T00:00:00Z

    send POST "/recalls/handled?at=$never&id=$(guid 1)"
    send POST "/recalls/fails-for-good?at=$never&id=$(guid 2)"
    send POST "/recalls/waiting?at=$never&id=$(guid 3)"
    send POST "/recalls/discarded?at=2027-01-01T00:00:00Z&id=$(guid 4)"
    until_true answer_has '/runs?state=Failed' 'The van has left'

    # One stop event is handled, one is a dead letter, and two wait in a paused queue.
    send POST "/runs/$(guid 1)/stop"
    send POST "/runs/$(guid 2)/stop"
    until_true answer_has /steps 'stopped: handled'
    until_true answer_has '/runs?state=Failed' 'The shelf is empty'
    until_true answer_has /idle true
    send POST /queues/picks/pause
    send POST "/runs/$(guid 3)/stop"
    send POST "/runs/$(guid 4)/discard"
    until_true answer_has '/runs?queue=picks&state=Waiting' '"Waiting".*"Waiting"'
    stop KILL
    keep "$name"
}

# Stores the data, and records what the release finds half an hour later: NAME [SETTING=VALUE …]
make_stops() {
    local name=$1
    shift
    local settings=("$@" HasGates=true HasRefunds=true)
    store_stops "$name" "${settings[@]}" ${1:+CreatesTables=true}

    start Depot "$work/$name" 1 "${settings[@]}" Now=2027-01-01T00:30:00Z
    until_true answer_has /runs Recall
    {
        ask GET /runs
        ask GET /queues

        # Stopping a whole queue skips the runs that deliver stop events.
        ask POST /queues/picks/stop
        ask POST /runs/retry
        ask POST /queues/picks/resume
        ask_steps_after 'discarded.*fails-for-good.*handled.*waiting'
        ask GET /queues
    } > "$target/$name.jsonl"
    stop TERM
}

# Stores a finished, a stopped and a half-done batch: NAME [SETTING=VALUE …]
store_batches() {
    local name=$1
    shift
    mkdir "$work/$name"
    start Depot "$work/$name" 1 "$@" HasTrouble=true Now=2027-01-01T00:00:00Z

    # The first item of each batch fails, and the second one needs the queue of the exports.
    send POST "/batches/$(guid 1)?items=4&hanging=0"
    until_true answer_has /steps "reported: $(guid 1)"
    send POST /queues/exports/pause
    send POST "/batches/$(guid 2)?items=5&hanging=0"
    until_true answer_has "/batches/$(guid 2)" '"succeeded":3'
    send POST "/batches/$(guid 2)/stop"
    until_true answer_has /steps "reported: $(guid 2)"
    send POST "/batches/$(guid 3)?items=6&hanging=0"
    until_true answer_has "/batches/$(guid 3)" '"succeeded":4'
    stop KILL
    keep "$name"
}

# Stores the data, and records what the release finds half an hour later: NAME [SETTING=VALUE …]
make_batches() {
    local name=$1 number
    shift
    local settings=("$@" HasGates=true)
    store_batches "$name" "${settings[@]}" ${1:+CreatesTables=true}

    start Depot "$work/$name" 1 "${settings[@]}" Now=2027-01-01T00:30:00Z
    until_true answer_has "/batches/$(guid 3)" succeeded
    {
        for number in 1 2 3; do ask GET "/batches/$(guid "$number")"; done

        # The stored digest tells a repeat from another batch with the same ID.
        ask POST "/batches/$(guid 1)?items=4&hanging=0"
        ask POST "/batches/$(guid 1)?items=5&hanging=0"
        ask POST /queues/exports/resume
        ask_steps_after "reported: $(guid 3)"
        ask GET "/batches/$(guid 3)"
    } > "$target/$name.jsonl"
    stop TERM
}
