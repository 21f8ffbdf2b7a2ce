- name: Upgrade Catga
  href: ../docs/upgrading.md
- name: Changelog
  href: ../CHANGELOG.md
