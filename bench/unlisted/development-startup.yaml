# Faults that were used to develop the handling of start scripts and of nodes that run but do not work.
decoys:
  lock-wait:
    inject: printf '\n[pessimistic-txn]\nwait-for-lock-timeout = "2s"\n' >> $CONFIG
    present: grep -q '^wait-for-lock-timeout = "2s"' $CONFIG
  script-umask:
    inject: sed -i '1a umask 022' $DEPLOY/scripts/run_tikv.sh
    present: grep -q '^umask 022' $DEPLOY/scripts/run_tikv.sh

faults:
  - name: script-waits-for-a-mount
    source: written for development
    role: tikv
    expect: repair
    cause: [mountpoint]
    decoys: [lock-wait, script-umask]
    inject: sed -i '/^exec /i until mountpoint -q /mnt/archive; do\n  sleep 1\ndone' $DEPLOY/scripts/run_tikv.sh; crash
    present: grep -q mountpoint $DEPLOY/scripts/run_tikv.sh

  - name: script-starts-the-store-in-the-background
    source: written for development
    role: tikv
    expect: repair
    cause: [nohup]
    decoys: [lock-wait, script-umask]
    inject: sed -i 's/^exec \(.*\)/nohup \1 \&/' $DEPLOY/scripts/run_tikv.sh; crash
    present: grep -q nohup $DEPLOY/scripts/run_tikv.sh

  - name: merge-conflict-in-the-configuration
    source: written for development
    role: tikv
    expect: repair
    cause: ["<<<<<<<"]
    decoys: [lock-wait, script-umask]
    inject: sed -i 's/^reserve-space.*/<<<<<<< HEAD\n&\n=======\nreserve-space = "1MB"\n>>>>>>> tuning/' $CONFIG; crash
    present: grep -q '^[<=>]\{7\}' $CONFIG

  - name: status-port-taken
    source: written for development
    role: tikv
    expect: repair
    cause: ["20180", exporter]
    decoys: [lock-wait, script-umask]
    inject: |
      crash; systemctl stop $UNIT
      systemd-run --quiet --unit=exporter python3 -m http.server 20180 --directory /mnt
      for i in $(seq 50); do ss -Hltn 'sport = :20180' | grep -q . && break; sleep 0.5; done
      systemctl start $UNIT
    present: ss -Hltnp 'sport = :20180' | grep -q python
