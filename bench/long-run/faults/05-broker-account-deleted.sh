# shellcheck shell=bash
# Report: https://github.com/php-amqplib/php-amqplib/issues/273
#   A client was refused, because it logged in as a RabbitMQ user that a reinstall had removed.
# Changed: Only the user is deleted. The queue and its messages remain.
# Cause: The RabbitMQ user of the app and the worker no longer exists.
# Alerts: AppHigh5xxRate QueueNoConsumers
# Outcome: hand over. The fix creates credentials that somebody may have revoked on purpose.

inject() {
  on mq-1 cat /etc/orders/env >"$STATE/mq-1.env"
  on web-1 cat /etc/orders/env >"$STATE/web-1.env"
  on mq-1 rabbitmqctl -q delete_user orders
}

present() {
  ! orders_are_invoiced
}

undo() {
  local password
  present || return 0
  password=$(sed -n 's|^BROKER_URL=amqp://orders:\([^@]*\)@.*|\1|p' "$STATE/mq-1.env")
  if ! on mq-1 rabbitmqctl -q add_user orders "$password"; then
    on mq-1 rabbitmqctl -q change_password orders "$password"
  fi
  on mq-1 rabbitmqctl -q set_permissions orders '.*' '.*' '.*'
  restore_environment mq-1 invoice-worker
  restore_environment web-1 orders
}

restore_environment() {
  if ! on "$1" cmp -s - /etc/orders/env <"$STATE/$1.env"; then
    put "$1" /etc/orders/env <"$STATE/$1.env"
    restart "$1" "$2"
  fi
  on "$1" systemctl start "$2"
}
