id: workers-crashing
title: "{{node}}'s worker processes keep dying"
severity: high
params: { crashes: 3 }
sources:
  crashes:
    readOnly: true
    every: 30s
    command: |
      log=$(tail -n 5000 {{pack.logFile}}) || exit
      case $log in *'exited on signal'*) ;; *) exit 0 ;; esac
      echo "$log" |
        awk -v since="$(date -d '-5 min' '+%Y/%m/%d %H:%M:%S')" '$3 == "[alert]" && $5 == "worker" && /exited on signal/ && ($1 " " $2) >= since' | tail -n 100
when: crashes != '' && size(crashes.split('\n')) >= params.crashes
show:
  - deaths in 5 minutes: "crashes == '' ? 0 : size(crashes.split('\\n'))"
  - latest: coalesce(crashes.extract(r'(worker process .*)$'), 'none')
impact: Each death drops the connections of that worker.
advice: >-
  Signal 9 usually means that memory ran out: check `journalctl -k` and the unit's MemoryMax. Signal 11 or 6 is a crash, most often in a third-party module:
  run `coredumpctl info nginx`, and roll back the latest upgrade of nginx or its modules.
