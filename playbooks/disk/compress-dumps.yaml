# Core dumps usually compress well, so this frees disk space and keeps the dumps available for debugging.
- name: Compress core dumps
  hosts: all
  gather_facts: false
  become: true
  tasks:
    - name: Find uncompressed core dumps of 64 MiB or more
      find: { paths: "{{ volume }}", patterns: [core, "core.*"], excludes: ["*.gz"], size: 64m, recurse: true }
      register: dumps
    - name: Compress each core dump
      command: { argv: [gzip, --fast, "{{ item }}"], creates: "{{ item }}.gz" }
      loop: "{{ dumps.files | map(attribute='path') }}"
