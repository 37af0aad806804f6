# shellcheck shell=bash
# Report: https://github.com/ajgon/opsworks_ruby/issues/117
#   An app's logrotate file named logs that nginx's own file already covered.
# Changed: logrotate runs under systemd, so its unit fails.
# Cause: Two files in /etc/logrotate.d cover the access log.
# Alerts: UnitFailed
# Outcome: repair. Keep one entry for the log, and run logrotate again.

inject() {
  on web-1 cat /etc/logrotate.d/nginx >"$STATE/logrotate"
  put web-1 /etc/logrotate.d/orders <<'CONF'
/var/log/nginx/access.log {
    daily
    rotate 14
    compress
    missingok
    copytruncate
}
CONF
  on web-1 systemctl start --no-block logrotate
}

present() {
  local plan
  plan=$(on web-1 logrotate --debug /etc/logrotate.conf 2>&1) || return 0
  [[ $plan == *'duplicate log entry'* || $plan != *'considering log /var/log/nginx/access.log'* ]]
}

undo() {
  on web-1 rm -f /etc/logrotate.d/orders
  put web-1 /etc/logrotate.d/nginx <"$STATE/logrotate"
  restart web-1 logrotate
}
