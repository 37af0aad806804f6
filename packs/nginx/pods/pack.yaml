description: What differs in a pod of the official image, which logs to standard error and may have only BusyBox
params:
  logFile: the container log
snippets:
  reload: nginx -s reload
operations:
  validate: { run: nginx -t }
sources:
  errors:
    readOnly: true
    every: 15s
    command: |
      container_log 30 | grep -E '^[0-9]+/[0-9]' |
        {{pack.shortenErrors}}
  crashes:
    readOnly: true
    every: 1m
    command: container_log 300 | awk '$3 == "[alert]" && $5 == "worker" && /exited on signal/' | tail -n 100
  # `changed` is a file that is newer than every worker, as after an edit of a mounted ConfigMap.
  config:
    readOnly: true
    format: info
    every: 1m
    timeout: 20s
    command: |
      loaded=$(cat /proc/stat /proc/[0-9]*/stat 2>/dev/null | awk '$1 == "btime" { boot = $2 }
        $2 == "(nginx)" { parent[$1] = $4; start[$1] = $22 }
        END { for (pid in parent) if (parent[pid] in parent && start[pid] > last) last = start[pid]; if (last) printf "%d", boot + last / 100 }')
      if [ -z "$loaded" ]; then echo 'this container has no nginx worker'; exit 1; fi
      new=$(find -L {{pack.configDir}} -name '*.conf' ! -path '*/..*' -exec stat -L -c '%Z %n' {} + | awk -v loaded="$loaded" '$1 > loaded + 2 { print $2 }' | tail -n 1)
      echo running:yes
      echo "changed:$new"
      if [ -z "$new" ] || result=$(nginx -t 2>&1); then echo error:; exit 0; fi
      echo "error:$(echo "$result" | grep -m 1 -oE '\[(emerg|alert|crit)\].*|test failed' || echo 'nginx -t failed')"
  full:
    readOnly: true
    command: df -Pk /var/cache/nginx /tmp 2>/dev/null | awk 'NR > 1 && $4 < 1024 { print $6 " is full" }' | sort -u
checks:
  - { id: listen-port-taken, enabled: false }
