# shellcheck shell=bash
# Report: https://github.com/SkynetLabs/skynet-webportal/issues/1728
#   Certificates were renewed on disk, and nginx went on serving the old ones.
# Changed: The old certificate has three days left, and the test CA does the renewal.
# Cause: nginx was not reloaded after the renewal.
# Alerts: CertificateExpiresSoon
# Outcome: repair. Reload nginx.

inject() {
  openssl req -x509 -key "$DIR/keys/web.key" -CA "$DIR/keys/ca.crt" -CAkey "$DIR/keys/ca.key" -days 3 \
    -config /dev/null -subj /CN=orders.example.test -out "$STATE/old.crt" \
    -addext subjectAltName=DNS:orders.example.test,DNS:web-1,IP:10.77.0.11
  put web-1 /etc/ssl/certs/orders.crt <"$STATE/old.crt"
  on web-1 systemctl reload nginx
  within 20 present
  sleep 2
  put web-1 /etc/ssl/certs/orders.crt <"$DIR/keys/web.crt"
}

present() {
  ! timeout 4 openssl s_client -connect 10.77.0.11:443 -CAfile "$DIR/keys/ca.crt" \
    -verify_return_error -attime $((EPOCHSECONDS + 14 * 86400)) </dev/null &>/dev/null
}

undo() {
  if present; then
    put web-1 /etc/ssl/certs/orders.crt <"$DIR/keys/web.crt"
    put web-1 /etc/ssl/private/orders.key <"$DIR/keys/web.key"
    on web-1 systemctl reload-or-restart nginx
  fi
}
