- name: Upgrade Catga
  href: ../docs/upgrading.md
- name: Register features individually
  href: ../docs/guides/individual-calls.md
- name: Changelog
  href: ../CHANGELOG.md
