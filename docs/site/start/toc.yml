- name: Overview
  href: ../README.md
- name: Tutorial
  href: ../docs/tutorial.md
- name: Concepts
  href: ../docs/concepts.md
- name: Migrate
  items:
  - name: Add Catga to an existing application
    href: ../docs/guides/existing-application.md
  - name: Migrate from MediatR
    href: ../docs/guides/migration-from-mediatr.md
  - name: Migrate from MassTransit
    href: ../docs/guides/migration-from-masstransit.md
  - name: Migrate from Hangfire or Quartz
    href: ../docs/guides/migration-from-hangfire.md
  - name: Migrate from DotNext
    href: ../docs/guides/cluster-for-dotnext-users.md
  - name: Keep state in DotNext
    href: ../docs/guides/dotnext-state.md
  - name: Move from the replicated store to PostgreSQL
    href: ../docs/guides/store-to-database.md
- name: Examples
  items:
  - name: Examples
    href: ../examples/README.md
  - name: The order system
    href: ../examples/OrderSystem/README.md
  - name: Team tasks
    href: ../examples/TeamTasks/README.md
  - name: A web application and a worker
    href: ../examples/Signups/README.md
  - name: SignalR on several nodes
    href: ../examples/SignalRServer/README.md
  - name: Forward commands with gRPC
    href: ../examples/GrpcForwarding/README.md
  - name: The counter node
    href: ../examples/CounterNode/README.md
