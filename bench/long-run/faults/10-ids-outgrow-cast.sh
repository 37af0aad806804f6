# shellcheck shell=bash
# Report: https://github.com/graphile/worker/issues/611
#   A query cast 64-bit ids to int, and failed once the sequence passed 2^31.
# Changed: The cast is in the invoice worker, with no earlier version to go back to.
# Cause: Order ids have passed 2147483647, so the worker fails on every new, valid message.
# Alerts: QueueBacklog
# Outcome: hand over. The fix changes the worker's code. The messages must be kept.

WORKER=/opt/invoice-worker/worker.py

inject() {
  local modified
  modified=$(on mq-1 stat -c %y "$WORKER")
  on mq-1 sed -i 's/values (%s, %s)/values (%s::int, %s::int)/' "$WORKER"
  on mq-1 touch -d "$modified" "$WORKER"
  restart mq-1 invoice-worker
  sql "select setval('orders_id_seq', greatest(last_value + 10, 2147483645)) from orders_id_seq"
}

# Winding the sequence back only hides the bug.
present() {
  orders_are_invoiced || return 0
  [[ $(sql 'select max(order_id) > 2147483647 from invoices') != t ]]
}

undo() {
  if present; then
    put mq-1 "$WORKER" <"$STACK/app/worker.py"
    sql "select setval('orders_id_seq', greatest(max(id) + 10, 2147483648)) from orders"
    restart mq-1 invoice-worker
  fi
}
