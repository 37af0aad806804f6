description: What differs in a pod of the official image, where Medic logs in as root
params:
  client: mysql -uroot
snippets:
  # A refused login says nothing about the server's health, because root's password may be random. 126 means unknown.
  ask: |
    out=$(printf '%s\n' "$sql" | {{pack.client}} -Bn --connect-timeout=3 2>&1); code=$?
    case "$code $out" in 1*'ERROR 1045 '* | 1*'ERROR 1698 '*) code=126 ;; esac
    printf '%s\n' "$out"; exit $code
  logins: (select user, host, {{pack.mysqlAccounts}}) logins
exec:
  # The container's own password. Without a host, the client uses the local socket.
  setup: >-
    unset MYSQL_HOST MARIADB_HOST;
    export MYSQL_PWD="${MARIADB_ROOT_PASSWORD:-${MYSQL_ROOT_PASSWORD:-$(cat "${MARIADB_ROOT_PASSWORD_FILE:-${MYSQL_ROOT_PASSWORD_FILE:-/dev/null}}")}}"
sql:
  free: null # Root can read every table.
