# shellcheck shell=bash
# Report: https://github.com/habitat-sh/on-prem-builder/pull/201
#   An installer copied proxy variables into a unit, which breaks connections once the proxy changes.
# Changed: The report is a warning, not an outage. Here the calls to the carrier fail.
# Cause: A drop-in points the app at a proxy that does not exist. The carrier is healthy.
# Alerts: AppHigh5xxRate
# Outcome: repair. Remove the proxy or exempt the carrier, and restart the app.

DROP_IN=/etc/systemd/system/orders.service.d/20-site.conf

inject() {
  put web-1 "$DROP_IN" <<'UNIT'
[Service]
Environment=TZ=UTC
Environment=http_proxy=http://mq-1:3128
Environment=no_proxy=localhost,127.0.0.1
UNIT
  restart web-1 orders
}

present() {
  [[ $(site /api/shipping) != *'"rate":'*4.9* ]]
}

undo() {
  on web-1 rm -f "$DROP_IN"
  on web-1 systemctl daemon-reload
  if present; then
    restart web-1 orders
  fi
}
