description: What differs in a pod. An image without a shell, such as etcd's own, is checked only through its metrics
params:
  dataDir: /var/lib/etcd
  configFile: the pod template
snippets:
  recentLog: container_log 70
exec:
  # The container's own login.
  setup: >-
    password="${ETCD_ROOT_PASSWORD:-$(cat "${ETCD_ROOT_PASSWORD_FILE:-/dev/null}")}";
    if [ -n "$password" ]; then export ETCDCTL_USER="${ETCDCTL_USER:-root:$password}"; fi
sources:
  alarms: { query: alarms, every: 15s }
  last_run:
    readOnly: true
    command: container_log | {{pack.fatalErrors}}
  # The data may be elsewhere, so its absence is unknown.
  has_data:
    readOnly: true
    every: 10m
    command: test -d "${ETCD_DATA_DIR:-{{pack.dataDir}}}/member" && echo true
checks:
  # Nobody could resolve its ticket in an image without a shell. The checks of the alarms are then unknown.
  - { id: alarms-unreadable, enabled: false }
