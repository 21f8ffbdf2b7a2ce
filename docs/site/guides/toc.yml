- name: All pages
  href: ../docs/README.md
- name: Mediator
  items:
  - name: Commands, queries and handlers
    href: ../docs/guides/mediator.md
  - name: Pipeline behaviors
    href: ../docs/guides/behaviors.md
  - name: Validation, retries and timeouts
    href: ../docs/guides/validation-and-retries.md
  - name: Result types
    href: ../docs/reference/result-types.md
  - name: HTTP endpoints
    href: ../docs/guides/http.md
- name: Reliable work
  items:
  - name: Set up a service
    href: ../docs/guides/service.md
  - name: Transactions with Entity Framework Core
    href: ../docs/guides/entity-framework.md
  - name: Idempotency
    href: ../docs/guides/once.md
  - name: Events and the outbox
    href: ../docs/guides/events.md
  - name: Queues and background commands
    href: ../docs/guides/background.md
  - name: Batches
    href: ../docs/guides/batches.md
  - name: Recurring jobs and delayed commands
    href: ../docs/guides/schedules.md
  - name: RabbitMQ
    href: ../docs/guides/rabbitmq.md
  - name: Tenants
    href: ../docs/guides/tenants.md
  - name: Headers and correlation IDs
    href: ../docs/guides/context.md
  - name: Change a message
    href: ../docs/guides/change-message.md
  - name: Testing
    href: ../docs/guides/testing.md
  - name: Register features individually
    href: ../docs/guides/individual-calls.md
- name: Cluster
  items:
  - name: Run commands on the leader
    href: ../docs/guides/cluster.md
  - name: Singleton tasks, keyed tasks and locks
    href: ../docs/guides/cluster-tasks.md
  - name: Send a command to the node that owns its key
    href: ../docs/guides/cluster-owners.md
  - name: Leader election engines
    href: ../docs/guides/engines.md
  - name: Add and remove cluster members
    href: ../docs/guides/cluster-members.md
  - name: The replicated store
    href: ../docs/guides/store.md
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
  - name: Dashboard
    href: ../docs/guides/dashboard.md
  - name: Logs, traces and metrics
    href: ../docs/guides/telemetry.md
  - name: Make a service faster
    href: ../docs/guides/tuning.md
  - name: Troubleshooting
    href: ../docs/troubleshooting.md
- name: Recipes
  items:
  - name: Sagas
    href: ../docs/guides/sagas.md
  - name: Use SignalR on several nodes
    href: ../docs/guides/signalr.md
  - name: Gapless numbers
    href: ../docs/guides/gapless-numbers.md
