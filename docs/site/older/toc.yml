- name: Upgrading
  href: ../docs/upgrading.md
- name: Individual calls and older defaults
  href: ../docs/guides/individual-calls.md
- name: Changelog
  href: ../CHANGELOG.md
