# Rolls back compress-dumps.yaml.
- name: Decompress core dumps
  hosts: all
  gather_facts: false
  become: true
  tasks:
    - name: Find compressed core dumps
      find: { paths: "{{ volume }}", patterns: [core.gz, "core.*.gz"], recurse: true }
      register: dumps
    - name: Decompress each core dump
      command: { argv: [gunzip, "{{ item }}"], removes: "{{ item }}" }
      loop: "{{ dumps.files | map(attribute='path') }}"
