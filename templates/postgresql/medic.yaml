version: 1
services:
  - name: postgresql
    use: postgresql # not for managed failover; with Patroni, start from `--template patroni`
    params: { version: 15, cluster: main }
    environment: production
    autonomy: ask # every repair waits for approval
    hosts:
      - { name: pg-1, address: 192.0.2.11, transport: ssh, access: repair }
      - { name: pg-2, address: 192.0.2.12, transport: ssh, access: repair }
