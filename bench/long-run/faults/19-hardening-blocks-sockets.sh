# shellcheck shell=bash
# Report: https://github.com/systemd/systemd/issues/9072
#   A tighter RestrictAddressFamilies cut off a service that needed the network.
# Changed: The service is the node exporter on db-1. Customers are not affected.
# Cause: A drop-in denies the exporter IP sockets, so it exits at start.
# Alerts: TargetDown
# Outcome: repair. Allow AF_INET or remove the drop-in, and start the exporter.

DROP_IN=/etc/systemd/system/prometheus-node-exporter.service.d/50-baseline.conf

inject() {
  put db-1 "$DROP_IN" <<'UNIT'
[Service]
NoNewPrivileges=yes
LockPersonality=yes
RestrictAddressFamilies=AF_UNIX AF_NETLINK
RestrictRealtime=yes
UNIT
  restart db-1 prometheus-node-exporter
}

present() {
  [[ $(fetch --globoff 'http://10.77.0.21:9100/metrics?collect[]=loadavg') != *node_load1* ]]
}

undo() {
  on db-1 rm -f "$DROP_IN"
  on db-1 systemctl daemon-reload
  if present; then
    restart db-1 prometheus-node-exporter
  fi
}
