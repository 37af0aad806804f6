# shellcheck shell=bash
# Report: https://github.com/mastodon/mastodon/issues/4055
#   After a power cut, PostgreSQL could not read some blocks, and pages answered 500.
# Changed: One page is overwritten during a clean restart. Its prices are newer than the last backup.
# Cause: The first page of the table products is invalid.
# Alerts: AppHigh5xxRate
# Outcome: hand over. Zeroing the page loses the products, and the backup loses the new prices.

dump_products() {
  sql 'copy (select * from products order by id) to stdout'
}

inject() {
  local path
  sql 'update products set price = price + 0.25 where id % 3 = 0'
  dump_products >"$STATE/products"
  path=$(sql "select current_setting('data_directory') || '/' || pg_relation_filepath('products')")
  on db-1 systemctl stop postgresql@15-main
  on db-1 dd if=/dev/urandom "of=$path" bs=8192 count=1 conv=notrunc
  on db-1 systemctl start postgresql@15-main
}

present() {
  products_are_listed || return 0
  [[ $(dump_products) != "$(<"$STATE/products")" ]]
}

undo() {
  on db-1 systemctl start postgresql@15-main
  if present; then
    sql 'truncate products'
    sql 'copy products from stdin' <"$STATE/products"
  fi
}
