- name: Overview
  href: ../README.md
- name: Tutorial
  href: ../docs/tutorial.md
- name: A whole service
  href: ../docs/guides/service.md
- name: Coming from MediatR
  href: ../docs/guides/migration-from-mediatr.md
- name: Coming from MassTransit
  href: ../docs/guides/migration-from-masstransit.md
- name: From Hangfire or Quartz
  href: ../docs/guides/migration-from-hangfire.md
- name: The cluster for DotNext users
  href: ../docs/guides/cluster-for-dotnext-users.md
- name: Examples
  href: ../examples/README.md
  items:
  - name: The counter node
    href: ../examples/CounterNode/README.md
  - name: The order system
    href: ../examples/OrderSystem/README.md
  - name: A web application and a worker
    href: ../examples/Signups/README.md
  - name: Team tasks
    href: ../examples/TeamTasks/README.md
