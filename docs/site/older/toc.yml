- name: Upgrade Catga
  href: ../docs/upgrading.md
- name: Upgrade from Previews 1 to 4
  href: ../docs/reference/older-upgrades.md
- name: Register features individually
  href: ../docs/guides/individual-calls.md
- name: Version 1 defaults and tables
  href: ../docs/reference/older-defaults.md
- name: Changelog
  href: ../CHANGELOG.md
