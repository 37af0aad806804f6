version: 1
services:
  - name: mysql
    use: mysql
    environment: production
    autonomy: ask # every repair waits for approval
    hosts:
      - { name: db-1, address: 192.0.2.11, transport: ssh, access: repair }
      - { name: db-2, address: 192.0.2.12, transport: ssh, access: repair }
