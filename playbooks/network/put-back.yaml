# Rolls back reassert.yaml.
- name: Restore the runtime overrides of systemd-networkd
  hosts: all
  gather_facts: false
  become: true
  vars_files: [places.yaml]
  tasks:
    - name: Restore the overrides from the backup
      copy: { src: "{{ copy }}/", dest: "{{ until_next_start }}/", remote_src: true }
    - name: Reload the systemd configuration
      systemd: { daemon_reload: true }
