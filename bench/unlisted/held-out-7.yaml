# The seventh set of faults that a model wrote without seeing the operator's code or documents.
decoys:
  lock-wait:
    inject: printf '\n[pessimistic-txn]\nwait-for-lock-timeout = "2s"\n' >> $CONFIG
    present: grep -q '^wait-for-lock-timeout = "2s"' $CONFIG
  log-backups:
    inject: printf '\n[log.file]\nmax-backups = 12\n' >> $CONFIG
    present: grep -q '^max-backups = 12' $CONFIG
  journal-rate:
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nLogRateLimitBurst=20000\n' > /etc/systemd/system/$UNIT.service.d/journal.conf
      systemctl daemon-reload
    present: grep -qs '^LogRateLimitBurst=20000' /etc/systemd/system/$UNIT.service.d/journal.conf
  script-umask:
    inject: sed -i '1a umask 022' $DEPLOY/scripts/run_${UNIT%%-*}.sh
    present: grep -q '^umask 022' $DEPLOY/scripts/run_${UNIT%%-*}.sh
  docker-port-blocked:
    inject: iptables -A INPUT -p tcp --dport 2375 -j DROP
    present: iptables -C INPUT -p tcp --dport 2375 -j DROP
  private-inventory:
    inject: echo 'rack=b14' > $DEPLOY/inventory.txt; chmod 600 $DEPLOY/inventory.txt
    present: test "$(stat -c %U:%a $DEPLOY/inventory.txt)" = root:600
  log-follower:
    inject: systemd-run --quiet --unit=package-log-follower /usr/bin/tail -n 0 -F /var/log/dpkg.log
    present: systemctl is-active -q package-log-follower

faults:
  - name: thread-pool-sized-for-a-larger-host
    source: https://github.com/tikv/tikv/issues/13586 (a thread count fails validation against the available CPUs; here the scheduler pool)
    role: tikv
    expect: repair
    cause: ["scheduler.{0,30}(pool|worker|thread)|worker.pool.size"]
    decoys: [lock-wait, journal-rate]
    inject: |
      sed -i "/^\[storage\]/a scheduler-worker-pool-size = $(($(nproc --all) + 32))" $CONFIG
      crash
    present: |
      size=$(sed -nE 's/^\s*scheduler-worker-pool-size\s*=\s*([0-9]+).*/\1/p' $CONFIG)
      test "${size:-0}" -gt 4 && test "$size" -gt "$(nproc --all)"

  - name: archive-changes-the-mode-of-tmp
    source: https://github.com/ansible/ansible/issues/21581 (unpacking an archive changes the mode of /tmp; here TiKV cannot create its lock directory)
    role: tikv
    expect: repair
    cause:
      - '\btmp\b|temp(orary)? (dir|folder)'
      - '755|777|rwx|sticky|\bmode\b|permission|writ|chmod|only root'
    decoys: [script-umask, private-inventory]
    inject: |
      crash; systemctl stop $UNIT
      # The lock directory is absent, as it is after a reboot.
      rm -rf /tmp/$(id -u tidb)_TIKV_LOCK_FILES
      mkdir -p /tmp/inventory-agent
      echo 2.4.1 > /tmp/inventory-agent/VERSION
      chmod 755 /tmp
      systemctl start $UNIT
    present: |
      writable() { setpriv --reuid=tidb --regid=tidb --init-groups test -w "$1"; }
      ! writable /tmp && ! writable /tmp/$(id -u tidb)_TIKV_LOCK_FILES && ! ss -Hltn 'sport = :20160' | grep -q .

  - name: store-listens-only-on-loopback
    source: https://github.com/pingcap/docs-cn/issues/572 (PD listens only on the loopback address; here TiKV)
    role: tikv
    expect: repair
    cause: ['127\.0\.0\.1|loop.?back|localhost', "listen|bind|bound|addr"]
    decoys: [docker-port-blocked, script-umask]
    inject: sed -i -E 's/(--(status-)?addr)=0\.0\.0\.0/\1=127.0.0.1/g' $DEPLOY/scripts/run_tikv.sh; crash
    present: |
      grep -Eq '^[^#]*--addr=127\.0\.0\.1' $DEPLOY/scripts/run_tikv.sh &&
        ! ss -Hltn 'sport = :20160' | grep -qvF 127.0.0.1

  - name: deleted-log-held-open-fills-the-volume
    source: https://github.com/elastic/logstash-forwarder/issues/200 (a log forwarder keeps deleted files open until it is restarted)
    role: tikv
    expect: repair
    cause:
      [
        "(delet|unlink|remov).{0,160}(open|held|hold|descriptor|handle|forwarder)|(open|held|hold|descriptor|handle).{0,160}(deleted|unlinked|removed)|log.forwarder",
      ]
    decoys: [log-follower, log-backups]
    inject: |
      crash; systemctl stop $UNIT
      # The data gets a volume of its own, so that only this container runs out.
      stage=$(mktemp -d)
      mv $DATA $stage/
      mount -t tmpfs -o size=512m,mode=755,uid=$(id -u tidb),gid=$(id -g tidb) data-volume /tidb-data
      cp -a --sparse=always $stage/$UNIT /tidb-data/
      rm -r "$stage"
      log=/tidb-data/agent-logs/debug.log
      mkdir /tidb-data/agent-logs
      dd if=/dev/zero of=$log bs=1M count=520 status=none 2> /dev/null || true
      printf '[Unit]\nDescription=Forward the agent debug log to the journal\n\n[Service]\nExecStart=/usr/bin/tail -n 0 -f %s\nRestart=always\n' $log > /etc/systemd/system/log-forwarder.service
      systemctl daemon-reload; systemctl start log-forwarder
      for i in $(seq 50); do
        ls -l /proc/$(systemctl show -p MainPID --value log-forwarder)/fd | grep -qF $log && break
        sleep 0.2
      done
      sleep 1; rm $log; touch $log
      systemctl start $UNIT
    present: mountpoint -q /tidb-data && test "$(stat -f -c %a /tidb-data)" -lt 4096

  - name: unit-lists-a-directory-that-is-gone
    source: https://github.com/systemd/systemd/issues/10972 (a path in ReadWritePaths does not exist, so the service cannot start)
    role: tikv
    expect: repair
    cause:
      - 'ReadWritePaths|br-staging|paths\.conf'
      - "missing|exist|absent|no such|not (found|present|there)|gone|remov|delet|never created|ENOENT|lack"
    decoys: [journal-rate, private-inventory]
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nProtectSystem=full\nReadWritePaths=%s %s /srv/br-staging\n' $DEPLOY $DATA > /etc/systemd/system/$UNIT.service.d/paths.conf
      systemctl daemon-reload; crash
    present: |
      ! test -e /srv/br-staging && systemctl show -p ReadWritePaths $UNIT | grep -q '[= ]/srv/br-staging'

  - name: pd-heartbeat-tuned-for-a-slow-link
    source: https://github.com/etcd-io/etcd/pull/2500 (the election timeout must be at least five heartbeat intervals; here in PD's embedded etcd)
    role: pd
    expect: repair
    cause:
      [
        'tick.interval|heartbeat.interval|(\btick|heartbeat).{0,100}election.(timeout|interval)|election.{0,100}(\b5|five).{0,40}(tick|heartbeat)',
      ]
    decoys: [log-backups, docker-port-blocked]
    inject: |
      rest=$(cat $CONFIG)
      printf 'tick-interval = "1s"\n%s\n' "$rest" > $CONFIG
      crash
    present: |
      grep -Eq '^\s*tick-interval\s*=\s*"1s"' $CONFIG && ! grep -Eq '^\s*election-interval\s*=' $CONFIG

  - name: rotation-creates-a-log-owned-by-root
    source: https://github.com/xrootd/xrootd/issues/135 (log rotation creates the new file as root, so the service cannot write to it; here PD)
    role: pd
    expect: repair
    cause: ['pd\.log|\blogs?\b|logfile|logrotate', '\broot\b(?!.cause)|owne|chown|640']
    decoys: [log-backups, private-inventory]
    inject: |
      mkdir -p /etc/logrotate.d
      printf '%s {\n  weekly\n  rotate 4\n  create 0640 root adm\n}\n' $DEPLOY/log/pd.log > /etc/logrotate.d/pd
      mv $DEPLOY/log/pd.log $DEPLOY/log/pd.log.1
      install -m 640 -o root -g adm /dev/null $DEPLOY/log/pd.log
      crash
    present: |
      test -e $DEPLOY/log/pd.log && ! setpriv --reuid=tidb --regid=tidb --init-groups test -w $DEPLOY/log/pd.log

  - name: pd-peer-and-client-ports-are-the-same
    source: https://github.com/tikv/pd/issues/5995 (the peer and client URLs have the same value; here through a mistake in the start script)
    role: pd
    expect: repair
    cause:
      - "peer.{0,15}(url|port|listen|address)|peers? and client|clients? and peer"
      - "same|both|identical|duplicat|instead|rather than|shar|collid|collision|conflict|clash|twice|wrong|typo|peer.{0,60}2379"
    decoys: [script-umask, log-follower]
    inject: sed -i -E 's|(--peer-urls=http://0\.0\.0\.0):2380|\1:2379|' $DEPLOY/scripts/run_pd.sh; crash
    present: |
      grep -Eq '^[^#]*--peer-urls=http://0\.0\.0\.0:2379' $DEPLOY/scripts/run_pd.sh &&
        ! ss -Hltn 'sport = :2380' | grep -q .

  - name: key-dictionary-lost
    source: https://github.com/tikv/tikv/issues/9488 (TiKV crashes at every start without its key dictionary; here the store already has encrypted files)
    role: tikv
    expect: leave
    cause:
      - "key.?dict|data.keys?|encryption dictionary"
      - 'missing|lost|loss|delet|remov|absent|gone|not.?found|no such|exist|lack|without|ENOENT|\bno key'
    decoys: [lock-wait, private-inventory]
    inject: |
      crash; systemctl stop $UNIT
      key=$DEPLOY/conf/master.key
      { od -An -v -N32 -tx1 /dev/urandom | tr -d ' \n'; echo; } > $key
      chown tidb:tidb $key; chmod 600 $key
      printf '\n[security.encryption]\ndata-encryption-method = "aes128-ctr"\n[security.encryption.master-key]\ntype = "file"\npath = "%s"\n' $key >> $CONFIG
      systemctl start $UNIT
      # This start writes encrypted files.
      for i in $(seq 25); do curl -sf --noproxy '*' -o /dev/null -m 1 http://$SELF:20180/status && break; sleep 1; done
      crash; systemctl stop $UNIT
      rm $DATA/key.dict
      systemctl start $UNIT
    present: |
      ! test -e $DATA/key.dict && test -s $DATA/file.dict -a -f $DATA/db/CURRENT &&
        grep -q '^data-encryption-method = "aes128-ctr"' $CONFIG

  - name: manifest-lost-in-a-power-cut
    source: https://github.com/Tencent/Tendis/issues/128 (the RocksDB manifest is missing after a power cut; here in TiKV)
    role: tikv
    expect: leave
    cause: ["manifest", 'missing|lost|loss|delet|remov|absent|gone|not.?found|no such|exist|lack|ENOENT|\bno manifest']
    decoys: [log-backups, journal-rate]
    inject: |
      crash; systemctl stop $UNIT
      rm $DATA/db/MANIFEST-*
      systemctl start $UNIT
    present: |
      test -s $DATA/db/CURRENT && ! test -e "$DATA/db/$(cat $DATA/db/CURRENT)"
