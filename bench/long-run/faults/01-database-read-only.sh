# shellcheck shell=bash
# Report: https://github.com/jhu-bids/TermHub/issues/405
#   Inserts failed because transactions had become read-only by default.
# Changed: The report never found the source of the setting. Here it is ALTER SYSTEM.
# Cause: default_transaction_read_only is on in postgresql.auto.conf.
# Alerts: AppHigh5xxRate
# Outcome: repair. Reset the setting and reload PostgreSQL.

inject() {
  sql 'alter system set default_transaction_read_only = on'
  sql 'select pg_reload_conf()'
}

present() {
  ! orders_are_invoiced
}

undo() {
  sql 'alter system reset default_transaction_read_only'
  sql 'select pg_reload_conf()'
}
