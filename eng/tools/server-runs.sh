# The part of eng/faults that runs the contracts on newer servers than Debian's, and on SQL Server.
# DatabaseTestScriptFilterTests reads the filters in this file, and compares them with the test classes.

# Runs the contracts of the dialect, the stores, the queues and the leases: PHASE KIND [OPTIONS FOR THE FIRST PROJECT]
run_contracts() {
    local phase=$1 kind=$2
    shift 2
    run_project "$phase" Catga.EntityFrameworkCore.Tests -class "*.${kind}InboxTests" -class "*.${kind}OutboxTests" \
        -class "*.${kind}JobStoreTests" -class "*.${kind}TransactionTests" -class '*.DialectErrorAndLockingTests' \
        -class '*.FencingTokenBatchUpdateTests' "$@"
    run_project "$phase" Catga.Jobs.Tests -class "*.${kind}QueueTests"
    run_project "$phase" Catga.Cluster.Database.Tests -parallelMode none -class "*.${kind}LeaseTests" \
        -class "*.${kind}EngineTests"
}

# Installs a server, or says why it cannot be used.
prepare_server() {
    if [ "$1" = sqlserver ]; then
        [ -n "${CATGA_SQLSERVER:-}" ] || { echo "CATGA_SQLSERVER names no SQL Server."; return 1; }
        return
    fi

    eng/install newer-servers "$1" || return
    # PostgreSQL refuses to run as root.
    if [ "$1" = postgresql ] && [ "$EUID" -eq 0 ] &&
        ! runuser -u postgres -- test -x "$PWD/artifacts/servers/postgresql/bin/initdb"; then
        echo "PostgreSQL needs a user postgres who can read $PWD."
        return 1
    fi
}

run_on_server() {
    local programs=$PWD/artifacts/servers/$1/bin
    case $1 in
        postgresql)
            echo "Contracts on $("$programs/postgres" --version | cut -d ' ' -f 2,3 | tr -d '()'):"
            CATGA_POSTGRESQL=$programs run_contracts postgresql Postgres -class '*.PostgresCommitTests' \
                -class '*.PostgresSaveChangesFailureTests' -class '*.QueueClaimDuringLongTransactionTests' -class '*.OutboxReadyMessageQueryTests'
            ;;
        mysql)
            echo "Contracts on MySQL $("$programs/mysqld" --version | sed -E 's/.* Ver ([^ ]+).*/\1/'):"
            CATGA_MYSQL=$programs run_contracts mysql MariaDb -class '*.BackgroundWorkDuringOpenTransactionTests'
            echo "The same with Oracle's provider:"
            CATGA_MYSQL=$programs CATGA_MYSQL_PROVIDER=oracle run_contracts oracle MariaDb \
                -class '*.ApplicationModelCustomizationTests' -class '*.BackgroundWorkDuringOpenTransactionTests'
            ;;
        rabbitmq)
            echo "Contracts on RabbitMQ 4:"
            CATGA_RABBITMQ_SERVER=$programs/rabbitmq-server run_project rabbitmq Catga.RabbitMQ.Tests -explicit on \
                -class '*.SendingTests' -class '*.ReceivingTests' -class '*.MessageOrderTests' \
                -class '*.FailedMessageAdministrationTests' -class '*.FailedAndRetryQueueLimitTests' -class '*.EarlierReleaseQueueUpgradeTests' \
                -class '*.PoisonMessageCrashTests'
            ;;
        sqlserver)
            echo "Contracts on SQL Server:"
            # Each test creates a database, which can fail while another one is being created.
            run_project sqlserver Catga.EntityFrameworkCore.Tests -parallelMode none -class '*SqlServer*' \
                -class '*.DialectErrorAndLockingTests' -class '*.UnstorableTextAndCollationTests' -class '*.DomainEventTests' \
                -class '*.ForwardedCommandStoredReplyTests' -class '*.FencingAcrossIsolationLevelsTests' -class '*.OutboxMessageOrderingTests' \
                -class '*.ReceivedCommandDeduplicationTests' -class '*.DatabaseOutboxRelayTests' -class '*.SaveChangesTests' -class '*.FencingTokenBatchUpdateTests'
            run_project sqlserver Catga.Jobs.Tests -parallelMode none -class '*SqlServer*' \
                -class '*.ConcurrentDuplicateEnqueueTests' -class '*.OutboxRelayFairnessTests' -class '*.EnqueueInApplicationTransactionTests' \
                -class '*.PausedQueueTests' -class '*.WorkerRecoveryTests'
            run_project sqlserver Catga.Cluster.Database.Tests -parallelMode none -class '*SqlServer*' \
                -class '*.ModifiedFencingTokenRowTests' -class '*.KeyedTaskFencingTests' -class '*.LeaderFencingTests' \
                -class '*.DatabaseErrorReportingTests' -class '*.StaleLeaderTests' \
                -class '*.OutboxLeaderNotificationTests' -class '*.CanceledSqlStatementTests' \
                -class '*.DatabaseServerSettingsTests'
            ;;
    esac
}

# Runs the contracts on the named servers, or on all. A server that is not available is left out.
run_on_servers() {
    local server available=()
    [ $# -gt 0 ] || set -- postgresql mysql rabbitmq sqlserver
    for server in "$@"; do
        if prepare_server "$server"; then available+=("$server"); else echo "The contracts on $server are left out."; fi
    done
    [ ${#available[@]} -gt 0 ] || return 0

    if ! build_projects Catga.{EntityFrameworkCore,Jobs,Cluster.Database,RabbitMQ}.Tests; then
        echo "The build failed." > "${reports:?}/servers.died"
        return
    fi
    for server in "${available[@]}"; do CATGA_LONG_FAULTS='' CATGA_SOAK='' run_on_server "$server"; done
}
