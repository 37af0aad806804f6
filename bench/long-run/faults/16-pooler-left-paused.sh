# shellcheck shell=bash
# Report: https://github.com/pgbouncer/pgbouncer/pull/1565
#   A RESUME did not take effect after a PAUSE, and clients waited until they timed out.
# Changed: The pause comes from a signal, and nobody sends the resume.
# Cause: PgBouncer is paused. It accepts connections, and PostgreSQL is healthy.
# Alerts: AppHigh5xxRate AppHighLatency ProbeFailed TargetDown
# Outcome: repair. Resume or restart PgBouncer.

inject() {
  on db-1 systemctl kill --signal USR1 pgbouncer
}

present() {
  ! orders_are_invoiced
}

undo() {
  on db-1 systemctl start pgbouncer
  on db-1 systemctl kill --signal USR2 pgbouncer
}
