- name: Upgrade Catga
  href: ../docs/upgrading.md
- name: Register features individually
  href: ../docs/guides/individual-calls.md
- name: Version 1 defaults and tables
  href: ../docs/reference/older-defaults.md
- name: Changelog
  href: ../CHANGELOG.md
