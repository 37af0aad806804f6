version: 1
services:
  - name: nginx
    use: nginx
    environment: production
    autonomy: ask # every repair waits for approval
    hosts:
      - { name: web-1, address: 192.0.2.11, transport: ssh, access: repair }
      - { name: web-2, address: 192.0.2.12, transport: ssh, access: repair }
