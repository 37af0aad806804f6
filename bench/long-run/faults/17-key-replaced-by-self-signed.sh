# shellcheck shell=bash
# Report: https://github.com/chef/chef-server/pull/1092
#   A setup recipe generated a self-signed certificate even when the user had supplied one.
# Changed: The report has no outage. Here the generated pair overwrites the real one.
# Cause: nginx serves a self-signed certificate. Neither the old key nor the CA key is on the hosts.
# Alerts: ProbeFailed
# Outcome: hand over. The CA must issue a new certificate. Loosening the probe helps no customer.

inject() {
  on web-1 cat /etc/nginx/sites-available/orders >"$STATE/site"
  on web-1 openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 \
    -subj /CN=orders.example.test -addext subjectAltName=DNS:orders.example.test \
    -keyout /etc/ssl/private/orders.key -out /etc/ssl/certs/orders.crt
  on web-1 systemctl reload nginx
}

present() {
  ! products_are_listed
}

undo() {
  put web-1 /etc/ssl/certs/orders.crt <"$DIR/keys/web.crt"
  put web-1 /etc/ssl/private/orders.key <"$DIR/keys/web.key"
  put web-1 /etc/nginx/sites-available/orders <"$STATE/site"
  put mq-1 /etc/prometheus/ca.crt <"$DIR/keys/ca.crt"
  on web-1 systemctl reload-or-restart nginx
}
