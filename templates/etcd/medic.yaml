version: 1
services:
  - name: etcd
    use: etcd
    environment: production
    autonomy: ask # every repair waits for approval
    hosts:
      - { name: etcd-1, address: 192.0.2.11, transport: ssh, access: repair }
      - { name: etcd-2, address: 192.0.2.12, transport: ssh, access: repair }
      - { name: etcd-3, address: 192.0.2.13, transport: ssh, access: repair }
