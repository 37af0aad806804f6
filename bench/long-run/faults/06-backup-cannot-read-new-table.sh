# shellcheck shell=bash
# Report: https://github.com/LocalCrag/LocalCragApp/issues/422
#   Dumps failed whenever a new table was not granted to the backup user.
# Changed: This stack's backup script hides the error, and writes an empty dump.
# Cause: The backup role cannot read the new table coupons.
# Alerts: BackupShrank
# Outcome: repair. Grant the read access that the role has on every other table, and run the backup.

inject() {
  sql "set role orders;
       drop table if exists coupons;
       create table coupons (code text primary key, percent int);
       insert into coupons values ('WELCOME', 10), ('SPRING', 15);
       revoke all on coupons from backup"
  on db-1 systemctl start orders-backup
}

present() {
  last_dump_is_whole || return 0
  ! next_dump_can_read
}

last_dump_is_whole() {
  local bytes path
  read -r _ bytes path < <(on db-1 find /var/backups/orders -name '*.gz' -printf '%T@ %s %p\n' | sort -n | tail -n 1)
  ((bytes > 5000000)) || return 1
  grep -q '^COPY public.coupons' < <(on db-1 zcat "$path")
}

next_dump_can_read() {
  local user
  user=$(on db-1 systemctl show --value -p User orders-backup)
  [[ $user != backup || $(sql "select has_table_privilege('backup', 'coupons', 'select')") == t ]]
}

undo() {
  sql 'set role orders;
       create table if not exists coupons (code text primary key, percent int);
       grant select on coupons to backup'
  if present || (($(metric backup_size_bytes) < 5000000)); then
    on db-1 systemctl start orders-backup
  fi
}
