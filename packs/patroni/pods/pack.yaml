description: What differs in a pod of Spilo or of Patroni's own image, whose members are named after their pods
params:
  configFile: /home/postgres/postgres.yml
  patronictl: patronictl
exec:
  # The container's own login.
  setup: >-
    export PGCONNECT_TIMEOUT=5 PGUSER="${PGUSER:-${PATRONI_SUPERUSER_USERNAME:-${PGUSER_SUPERUSER:-postgres}}}"
    PGPASSWORD="${PGPASSWORD:-${PATRONI_SUPERUSER_PASSWORD:-$PGPASSWORD_SUPERUSER}}";
    for file in {{pack.configFile}} /home/postgres/patroni.yml; do
    if [ -r "$file" ]; then export PATRONICTL_CONFIG_FILE="${PATRONICTL_CONFIG_FILE:-$file}"; fi; done
operations:
  reload:
    description: make Patroni and PostgreSQL read their configuration again
    run: "{{pack.patronictl}} reload --force {{cluster}} {{node}} | awk '1; /^(Reload request received|No changes)/ { ok = 1 } END { exit !ok }'"
checks:
  # patronictl also works from the container's environment alone.
  - { id: wrong-config-file, enabled: false }
