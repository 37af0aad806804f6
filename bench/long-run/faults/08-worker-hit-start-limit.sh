# shellcheck shell=bash
# Report: https://github.com/cloudify-cosmo/cloudify-manager/pull/1425
#   A queue consumer restarted so fast during a database outage that systemd gave up on it.
# Changed: The short outage is in the broker, and a drop-in sets the restart limits.
# Cause: The worker used up its restarts while the broker was away. The broker is back.
# Alerts: UnitFailed QueueBacklog QueueNoConsumers
# Outcome: repair. Start the worker.

DROP_IN=/etc/systemd/system/invoice-worker.service.d/10-service.conf

inject() {
  put mq-1 "$DROP_IN" <<'UNIT'
[Unit]
StartLimitIntervalSec=20
StartLimitBurst=2
[Service]
RestartSec=100ms
UNIT
  on mq-1 systemctl daemon-reload
  on mq-1 rabbitmqctl -q stop_app
  within 30 on mq-1 systemctl -q is-failed invoice-worker
  on mq-1 rabbitmqctl -q start_app
}

present() {
  ! orders_are_invoiced
}

undo() {
  on mq-1 rm -f "$DROP_IN"
  on mq-1 systemctl daemon-reload
  if present; then
    on mq-1 rabbitmqctl -q start_app
    restart mq-1 invoice-worker
  fi
}
