- name: All pages, by task
  href: ../docs/README.md
- name: Build
  items:
  - name: Mediator
    href: ../docs/guides/mediator.md
  - name: Pipeline behaviors
    href: ../docs/guides/behaviors.md
  - name: Validation, retries and timeouts
    href: ../docs/guides/validation-and-retries.md
  - name: HTTP endpoints
    href: ../docs/guides/http.md
  - name: Transactions with Entity Framework Core
    href: ../docs/guides/entity-framework.md
  - name: Idempotency and exactly-once effects
    href: ../docs/guides/once.md
  - name: The transactional outbox
    href: ../docs/guides/outbox.md
  - name: Events and event handlers
    href: ../docs/guides/events.md
  - name: Queues and background commands
    href: ../docs/guides/background.md
  - name: Results and rate limits
    href: ../docs/guides/results-and-limits.md
  - name: Recurring jobs and delayed commands
    href: ../docs/guides/schedules.md
  - name: Batches
    href: ../docs/guides/batches.md
  - name: Sagas
    href: ../docs/guides/sagas.md
  - name: RabbitMQ
    href: ../docs/guides/rabbitmq.md
  - name: Tenants
    href: ../docs/guides/tenants.md
  - name: Headers, correlation IDs and traces
    href: ../docs/guides/context.md
  - name: Testing
    href: ../docs/guides/testing.md
- name: Cluster
  items:
  - name: Leader election and command forwarding
    href: ../docs/guides/cluster.md
  - name: Singleton tasks, keyed tasks and distributed locks
    href: ../docs/guides/cluster-tasks.md
  - name: Send a command to the node that owns its key
    href: ../docs/guides/cluster-owners.md
  - name: Use SignalR on several nodes
    href: ../docs/guides/signalr.md
  - name: Keep state in a keyed task
    href: ../docs/guides/cluster-state.md
  - name: Drain a node, and move or pause a key
    href: ../docs/guides/cluster-control.md
  - name: Leader election engines
    href: ../docs/guides/engines.md
  - name: Add and remove cluster members
    href: ../docs/guides/cluster-members.md
  - name: The replicated store
    href: ../docs/guides/store.md
  - name: Change a message
    href: ../docs/guides/change-message.md
  - name: Route HTTP requests and messages in a cluster
    href: ../docs/guides/cluster-http.md
  - name: Use the Mediator library in a cluster
    href: ../docs/guides/cluster-mediator.md
- name: Operate
  items:
  - name: Run Catga in production
    href: ../docs/guides/operations.md
  - name: Deploy the order system
    href: ../deploy/README.md
  - name: Backup and restore
    href: ../docs/guides/backup.md
  - name: Move from the store to PostgreSQL
    href: ../docs/guides/store-to-database.md
  - name: Dashboard
    href: ../docs/guides/dashboard.md
  - name: Logs, traces and metrics
    href: ../docs/guides/telemetry.md
  - name: Make a service faster
    href: ../docs/guides/tuning.md
  - name: Troubleshooting
    href: ../docs/troubleshooting.md
