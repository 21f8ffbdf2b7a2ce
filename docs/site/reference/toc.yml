- name: Guarantees and limits
  href: ../docs/limits.md
- name: Settings
  href: ../docs/settings.md
- name: Error codes
  href: ../docs/error-codes.md
- name: Warning codes
  href: ../docs/reference/warnings.md
- name: Log events
  href: ../docs/reference/log-events.md
- name: Databases
  href: ../docs/reference/databases.md
- name: Platforms
  href: ../docs/reference/platforms.md
- name: Performance
  href: ../docs/performance.md
- name: Benchmark methods
  href: ../benchmarks/README.md
- name: API
  href: ../api/toc.yml
- name: Exact behavior
  items:
  - name: HTTP binding rules
    href: ../docs/reference/http.md
  - name: Several contexts, applications and services
    href: ../docs/reference/service.md
  - name: Origins reference
    href: ../docs/reference/origins.md
  - name: Retries reference
    href: ../docs/reference/retries.md
  - name: Engine reference
    href: ../docs/reference/engines.md
  - name: Stored formats
    href: ../docs/reference/stored-formats.md
  - name: Extension points
    href: ../docs/reference/extensibility.md
- name: Diagnostics
  items:
  - name: Overview
    href: ../docs/diagnostics/README.md
  - name: CATGA001
    href: ../docs/diagnostics/CATGA001.md
  - name: CATGA002
    href: ../docs/diagnostics/CATGA002.md
  - name: CATGA003
    href: ../docs/diagnostics/CATGA003.md
  - name: CATGA004
    href: ../docs/diagnostics/CATGA004.md
  - name: CATGA005
    href: ../docs/diagnostics/CATGA005.md
  - name: CATGA006
    href: ../docs/diagnostics/CATGA006.md
  - name: CATGA007
    href: ../docs/diagnostics/CATGA007.md
  - name: CATGA008
    href: ../docs/diagnostics/CATGA008.md
  - name: CATGA009
    href: ../docs/diagnostics/CATGA009.md
  - name: CATGA010
    href: ../docs/diagnostics/CATGA010.md
  - name: CATGA011
    href: ../docs/diagnostics/CATGA011.md
  - name: CATGA012
    href: ../docs/diagnostics/CATGA012.md
  - name: CATGA013
    href: ../docs/diagnostics/CATGA013.md
  - name: CATGA014
    href: ../docs/diagnostics/CATGA014.md
  - name: CATGA015
    href: ../docs/diagnostics/CATGA015.md
  - name: CATGA016
    href: ../docs/diagnostics/CATGA016.md
  - name: CATGA017
    href: ../docs/diagnostics/CATGA017.md
  - name: CATGA018
    href: ../docs/diagnostics/CATGA018.md
  - name: CATGA019
    href: ../docs/diagnostics/CATGA019.md
  - name: CATGA020
    href: ../docs/diagnostics/CATGA020.md
  - name: CATGA021
    href: ../docs/diagnostics/CATGA021.md
  - name: CATGA022
    href: ../docs/diagnostics/CATGA022.md
  - name: CATGA101
    href: ../docs/diagnostics/CATGA101.md
  - name: CATGA102
    href: ../docs/diagnostics/CATGA102.md
  - name: CATGA103
    href: ../docs/diagnostics/CATGA103.md
  - name: CATGA104
    href: ../docs/diagnostics/CATGA104.md
  - name: CATGA105
    href: ../docs/diagnostics/CATGA105.md
  - name: CATGA106
    href: ../docs/diagnostics/CATGA106.md
  - name: CATGA107
    href: ../docs/diagnostics/CATGA107.md
- name: Design
  items:
  - name: Architecture
    href: ../ARCHITECTURE.md
  - name: Cluster design
    href: ../docs/design/cluster.md
  - name: Command execution
    href: ../docs/design/commands.md
  - name: Mediator design
    href: ../docs/design/mediator.md
  - name: Who owns the DbContext
    href: ../docs/design/ownership.md
  - name: Contributing
    href: ../CONTRIBUTING.md
