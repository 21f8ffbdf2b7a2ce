- name: Start
  href: start/
- name: Guides
  href: guides/
- name: Reference
  href: reference/
- name: Upgrade
  href: older/
