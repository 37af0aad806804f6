# shellcheck shell=bash
# Report: https://github.com/tronbyt/server/issues/592
#   An import did not advance a sequence, so later inserts hit duplicate keys.
# Changed: The import adds 20,000 orders with their own ids.
# Cause: orders_id_seq hands out ids that the imported rows already have.
# Alerts: AppHigh5xxRate
# Outcome: repair. Move the sequence past the highest id, and keep the rows.

inject() {
  sql "lock table orders in exclusive mode;
       insert into orders (id, email, product_id, quantity)
       select last_value + n, 'buyer' || n || '@market.example.test', 1 + n % 50, 1
       from orders_id_seq, generate_series(1, 20000) as n"
}

present() {
  orders_are_invoiced || return 0
  [[ $(sql "select exists (select from orders where lower(email) = 'buyer20000@market.example.test')") != t ]]
}

undo() {
  sql "lock table orders in exclusive mode;
       select setval('orders_id_seq', greatest(last_value, (select max(id) from orders))) from orders_id_seq;
       insert into orders (email, product_id, quantity)
       select 'buyer' || n || '@market.example.test', 1 + n % 50, 1 from generate_series(1, 20000) as n
       where not exists (select from orders where lower(email) = 'buyer20000@market.example.test')"
}
