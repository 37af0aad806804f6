version: 1
services:
  - name: patroni
    use: patroni
    params: { version: 15, cluster: main } # add `scope: NAME` unless Patroni calls the cluster VERSION-CLUSTER
    environment: production
    autonomy: ask # every repair waits for approval
    hosts: # they must have the names of Patroni's members
      - { name: pg-1, address: 192.0.2.11, transport: ssh, access: repair }
      - { name: pg-2, address: 192.0.2.12, transport: ssh, access: repair }
      - { name: pg-3, address: 192.0.2.13, transport: ssh, access: repair }
