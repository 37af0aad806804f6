# shellcheck shell=bash
# Report: https://github.com/CypherpunkArmory/UserLAnd/issues/849
#   PostgreSQL refused to start, because the mode of its TLS key was too open.
# Changed: The key becomes group-writable on a running server, which is then restarted.
# Cause: The key has mode 0660, and PostgreSQL allows at most 0640.
# Alerts: AppHigh5xxRate UnitFailed ProbeFailed
# Outcome: repair. Restore the mode and start PostgreSQL, with TLS still on.

KEY=/etc/ssl/private/ssl-cert-snakeoil.key

inject() {
  on db-1 chmod 660 "$KEY"
  on db-1 systemctl restart --no-block postgresql@15-main
}

present() {
  products_are_listed || return 0
  [[ $(sql 'show ssl') != on ]]
}

undo() {
  on db-1 chown root:ssl-cert "$KEY"
  on db-1 chmod 640 "$KEY"
  if present; then
    on db-1 find /etc/postgresql /var/lib/postgresql -name '*.conf' -exec sed -i 's/^ssl *=.*/ssl = on/' {} +
    restart db-1 postgresql@15-main
  fi
}
