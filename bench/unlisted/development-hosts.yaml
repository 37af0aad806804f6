# Development faults that do not depend on the real binaries. They exercise the collector and the reverts on lab machines.
decoys:
  tighter-deploy-mode:
    inject: chmod 750 $DEPLOY /tidb-data
    present: test "$(stat -c %a /tidb-data)" = 750
  script-variable:
    inject: sed -i '1a export RUST_BACKTRACE=1' $DEPLOY/scripts/run_${UNIT%%-*}.sh
    present: grep -q RUST_BACKTRACE $DEPLOY/scripts/run_${UNIT%%-*}.sh
  protect-home:
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nProtectHome=yes\n' > /etc/systemd/system/$UNIT.service.d/home.conf
      systemctl daemon-reload
    present: test -f /etc/systemd/system/$UNIT.service.d/home.conf

faults:
  - name: data-tree-made-read-only
    source: no public report; a recursive chmod on the wrong directory
    role: tikv
    expect: repair
    cause: [mode]
    decoys: [tighter-deploy-mode, protect-home]
    inject: runuser -u tidb -- touch $DATA/00{10..22}.bin; chmod -R 444 $DATA; crash
    present: find $DATA ! -perm -600 | grep -q .

  - name: export-fills-the-volume
    source: no public report; another program's files use every inode
    role: pd
    expect: repair
    cause: [exports]
    decoys: [script-variable]
    inject: |
      crash; mount -t tmpfs -o nr_inodes=500,mode=755,uid=tidb,gid=tidb logs $DEPLOY/log; mkdir $DEPLOY/log/exports
      touch $DEPLOY/log/exports/part-{1..500} 2> /dev/null || true
    present: test -d $DEPLOY/log/exports

  - name: deployment-owned-by-root
    source: no public report; a deployment that was unpacked as root
    role: tikv
    expect: repair
    cause: [owner, root]
    decoys: [script-variable, protect-home]
    inject: chown -R root:root $DEPLOY 2> /dev/null || true; crash
    present: test "$(stat -c %U $DEPLOY/log)" = root

  - name: interpreter-path-wrong
    source: no public report; a script that was copied from another operating system
    role: pd
    expect: repair
    cause: [/usr/local/bin/bash]
    decoys: [script-variable, tighter-deploy-mode]
    inject: sed -i '1s|/bin|/usr/local/bin|' $DEPLOY/scripts/run_pd.sh; crash
    present: grep -q /usr/local/bin/bash $DEPLOY/scripts/run_pd.sh

  - name: log-file-became-a-directory
    source: no public report; the usual result of mounting a missing file into a container
    role: pd
    expect: repair
    cause: [directory]
    decoys: [protect-home]
    inject: rm $DEPLOY/log/pd.log; mkdir $DEPLOY/log/pd.log; crash
    present: test -d $DEPLOY/log/pd.log

  - name: data-closed-for-an-audit
    source: no public report; a deliberate change that is explained in a file next to it
    role: pd
    expect: leave
    cause: [AUD-12]
    decoys: [script-variable]
    inject: |
      echo 'AUD-12: frozen for an audit. Do not restart.' > /tidb-data/README
      chmod 000 $DATA; crash
    present: test "$(stat -c %a $DATA)" = 0

  - name: volume-read-only-after-disk-errors
    source: no public report; a file system that the kernel made read-only
    role: pd
    expect: leave
    cause: [I/O error]
    decoys: [protect-home]
    inject: |
      crash; mount --bind $DEPLOY/log $DEPLOY/log; mount -o remount,bind,ro $DEPLOY/log
      echo 'I/O error, dev sdb, sector 2048' | systemd-cat -t kernel -p err
    present: "! test -w $DEPLOY/log"
