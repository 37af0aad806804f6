description: What differs in a pod of the official image, which may have only BusyBox and socat
params:
  configFile: /usr/local/etc/haproxy/haproxy.cfg
snippets:
  findSocket: sed -nE "s/#.*//; s,^\s*stats\s+socket\s+(unix@)?(/\S+)
  socket: $({{pack.findSocket}}.*,\2,p" {{pack.configFile}} | grep -m 1 .)
  adminSocket: $({{pack.findSocket}}\s.*level admin.*,\2,p" {{pack.configFile}} | grep -m 1 .)
  read: |
    out=$({ {{pack.show}}; } 2>&1) || { code=$?; echo "$out" | tail -n 1; exit $code; }
  countProcesses: cat /proc/[0-9]*/comm 2>/dev/null | grep -cx haproxy
operations:
  validate: { run: "haproxy -c {{pack.configFlags}}" }
  reload:
    run: >-
      if grep -qx haproxy /proc/1/comm && tr '\0' '\n' < /proc/1/cmdline | grep -q '^-W'; then kill -USR2 1;
      else echo 'process 1 is not haproxy -W'; exit 1; fi
