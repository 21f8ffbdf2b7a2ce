- name: All pages, by task
  href: ../docs/README.md
- name: Commands and events
  items:
  - name: The mediator
    href: ../docs/guides/mediator.md
  - name: Requests over HTTP
    href: ../docs/guides/http.md
  - name: Validation, retries and timeouts
    href: ../docs/guides/validation-and-retries.md
  - name: Entity Framework Core
    href: ../docs/guides/entity-framework.md
  - name: Idempotency and exactly-once effects
    href: ../docs/guides/once.md
  - name: The transactional outbox
    href: ../docs/guides/outbox.md
  - name: Events and their handlers
    href: ../docs/guides/events.md
  - name: Background work
    href: ../docs/guides/background.md
  - name: RabbitMQ
    href: ../docs/guides/rabbitmq.md
  - name: Tenants, correlation ids and traces
    href: ../docs/guides/context.md
  - name: Testing
    href: ../docs/guides/testing.md
- name: Cluster
  items:
  - name: Running Catga on several nodes
    href: ../docs/guides/cluster.md
  - name: Which engine?
    href: ../docs/guides/engines.md
  - name: The replicated store
    href: ../docs/guides/store.md
  - name: HTTP requests and messages in a cluster
    href: ../docs/guides/cluster-http.md
  - name: Changing the members of a cluster
    href: ../docs/guides/cluster-members.md
  - name: Mediator in a cluster
    href: ../docs/guides/cluster-mediator.md
- name: Operations
  items:
  - name: Troubleshooting
    href: ../docs/troubleshooting.md
  - name: Run the order system anywhere
    href: ../deploy/README.md
  - name: Operations
    href: ../docs/guides/operations.md
  - name: The dashboard
    href: ../docs/guides/dashboard.md
  - name: Traces and metrics
    href: ../docs/guides/telemetry.md
