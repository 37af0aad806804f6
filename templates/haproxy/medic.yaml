version: 1
services:
  - name: haproxy
    use: haproxy
    environment: production
    autonomy: ask # every repair waits for approval
    hosts:
      - { name: lb-1, address: 192.0.2.11, transport: ssh, access: repair }
      - { name: lb-2, address: 192.0.2.12, transport: ssh, access: repair }
