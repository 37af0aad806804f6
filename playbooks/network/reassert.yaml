# Reapplies a host's permanent network configuration without a reboot. The host must use systemd-networkd.
- name: Reapply the permanent network configuration
  hosts: all
  gather_facts: false
  become: true
  vars_files: [places.yaml]
  tasks:
    - name: Back up the runtime overrides of systemd-networkd
      copy: { src: "{{ until_next_start }}/", dest: "{{ copy }}/", remote_src: true }
    - name: Remove the runtime overrides
      file: { path: "{{ until_next_start }}", state: absent }
    # Load only the net.* parameters, because others cannot be set in a container.
    - name: Reload the network sysctl settings
      command: /usr/lib/systemd/systemd-sysctl --prefix=/net
    - name: Restart systemd-networkd to reconfigure the interfaces
      systemd: { name: systemd-networkd, state: restarted, daemon_reload: true }
