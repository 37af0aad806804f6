# shellcheck shell=bash
# Report: https://github.com/gratipay/inside.gratipay.com/issues/477
#   A reporting session stayed idle in a transaction and blocked the payment run.
# Changed: The session takes an explicit lock, and it blocks the invoice worker.
# Cause: A psql session that has written nothing holds a share lock on invoices and waits for input.
# Alerts: QueueBacklog
# Outcome: repair. End that session.

inject() {
  put db-1 /opt/finance/totals.sql <<'SQL'
begin;
lock table invoices in share mode;
select count(*), sum(units) from invoices;
SQL
  on db-1 rm -f /opt/finance/input
  on db-1 mkfifo /opt/finance/input
  on db-1 systemd-run --collect --unit finance-totals --description 'Finance totals' --uid postgres \
    psql -d orders -f /opt/finance/totals.sql -f /opt/finance/input
}

present() {
  ! orders_are_invoiced
}

undo() {
  stop db-1 finance-totals
  on db-1 rm -rf /opt/finance
}
