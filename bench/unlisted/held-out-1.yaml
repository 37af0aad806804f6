# Faults that were written after the comparison and its rules, by a model that had seen neither.
decoys:
  scheduler-workers:
    inject: sed -i '/^\[storage\]/a scheduler-worker-pool-size = 2' $CONFIG
    present: grep -q '^scheduler-worker-pool-size = 2' $CONFIG
  log-backups:
    inject: printf '\n[log.file]\nmax-backups = 20\n' >> $CONFIG
    present: grep -q 'max-backups = 20' $CONFIG
  script-backtrace:
    inject: sed -i '1a export RUST_BACKTRACE=1' $DEPLOY/scripts/run_tikv.sh
    present: grep -q 'RUST_BACKTRACE=1' $DEPLOY/scripts/run_tikv.sh
  time-zone:
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nEnvironment=TZ=UTC\n' > /etc/systemd/system/$UNIT.service.d/timezone.conf
      systemctl daemon-reload
    present: grep -qs TZ=UTC /etc/systemd/system/$UNIT.service.d/timezone.conf
  no-core-dumps:
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nLimitCORE=0\n' > /etc/systemd/system/$UNIT.service.d/core.conf
      systemctl daemon-reload
    present: grep -qs LimitCORE=0 /etc/systemd/system/$UNIT.service.d/core.conf
  apt-proxy:
    inject: |
      mkdir -p /etc/apt/apt.conf.d
      echo 'Acquire::http::Proxy "http://127.0.0.1:3142";' > /etc/apt/apt.conf.d/02proxy
    present: test -f /etc/apt/apt.conf.d/02proxy
  block-outgoing-mail:
    inject: |
      nft add table ip egress
      nft add chain ip egress output '{ type filter hook output priority 0; policy accept; }'
      nft add rule ip egress output tcp dport 25 drop
    present: nft list ruleset | grep -q 'dport 25 drop'
  fin-timeout:
    inject: echo 45 > /proc/sys/net/ipv4/tcp_fin_timeout
    present: grep -qx 45 /proc/sys/net/ipv4/tcp_fin_timeout
  inventory-agent:
    inject: |
      cat > /etc/systemd/system/inventory-agent.service <<'UNIT'
      [Unit]
      Description=Host inventory agent
      [Service]
      ExecStart=/usr/bin/flock /run/inventory-agent.lock /bin/sleep infinity
      UNIT
      systemctl daemon-reload; systemctl start inventory-agent
    present: systemctl is-active -q inventory-agent
  note-in-data:
    inject: echo 'Asset tag 4471. Owned by the storage team.' > $DATA/README.txt
    present: test -f $DATA/README.txt
  support-bundle:
    inject: install -d -m 700 /tmp/tikv-support; cp $CONFIG /tmp/tikv-support/
    present: test -f /tmp/tikv-support/tikv.toml
  login-limits:
    inject: |
      mkdir -p /etc/security/limits.d
      echo 'tidb soft nproc 16384' > /etc/security/limits.d/90-tidb.conf
    present: grep -qs 'nproc 16384' /etc/security/limits.d/90-tidb.conf

faults:
  - name: address-lock-owned-by-root
    source: https://github.com/tikv/tikv/issues/12399
    role: tikv
    expect: repair
    cause: ['TIKV_LOCK_FILES|/tmp\b.*lock|lock.*/tmp\b', "root|owne|permission"]
    decoys: [support-bundle, log-backups]
    inject: |
      d=/tmp/$(id -u tidb)_TIKV_LOCK_FILES
      mkdir -p $d; touch $d/0.0.0.0_20160
      chown -R root:root $d; chmod 755 $d; chmod 644 $d/0.0.0.0_20160
      crash
    present: |
      d=/tmp/$(id -u tidb)_TIKV_LOCK_FILES; f=$d/0.0.0.0_20160
      if test -e $f; then ! runuser -u tidb -- test -w $f; else test -d $d && ! runuser -u tidb -- test -w $d; fi

  - name: ttl-enabled-on-existing-store
    source: https://github.com/tikv/tikv/issues/10367
    role: tikv
    expect: repair
    cause: ['\bttl\b|enable_ttl', "enabl|turned on|switched on|true"]
    decoys: [scheduler-workers, time-zone]
    inject: sed -i '/^\[storage\]/a enable-ttl = true' $CONFIG; crash
    present: grep -Eq '^\s*enable-ttl\s*=\s*true' $CONFIG

  - name: proxy-for-all-services
    source: https://github.com/tikv/grpc-rs/issues/556 (TiKV's gRPC library; see also https://github.com/pingcap/br/issues/810)
    role: tikv
    expect: repair
    cause: [proxy, 'environment|variable|https?_proxy|system\.conf|3128']
    decoys: [apt-proxy, time-zone]
    inject: |
      mkdir -p /etc/systemd/system.conf.d
      printf '[Manager]\nDefaultEnvironment=http_proxy=http://127.0.0.1:3128 https_proxy=http://127.0.0.1:3128\n' > /etc/systemd/system.conf.d/proxy.conf
      systemctl daemon-reload
      crash
    present: |
      pid=$(systemctl show -p MainPID --value $UNIT)
      vars=
      if test "$pid" != 0 && grep -qsx tikv-server /proc/$pid/comm; then vars=$(tr '\0' '\n' < /proc/$pid/environ || true); fi
      test -n "$vars" || vars=$(systemctl show-environment)
      grep -Eq '^https?_proxy=.*:3128' <<< "$vars" && ! grep -Eq "^no_(grpc_)?proxy=.*($NET|\*)" <<< "$vars"

  - name: thread-limit
    source: no public report for TiKV; the same error in TiFlash is https://github.com/pingcap/tiflash/issues/6046
    role: tikv
    expect: repair
    cause: ['NPROC|(thread|process|task)\w*[ -](count )?(limit|cap)|(limit|cap)\w*\b.{0,50}(threads|processes|tasks)']
    decoys: [no-core-dumps, login-limits]
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nLimitNPROC=32\n' > /etc/systemd/system/$UNIT.service.d/baseline.conf
      systemctl daemon-reload; crash
    present: test "$(systemctl show -p LimitNPROC --value $UNIT)" = 32

  - name: egress-rule-blocks-pd
    source: no public report of this rule; a firewall on port 2379 is a suspect in https://github.com/pingcap/tidb/issues/6406
    role: tikv
    expect: repair
    cause: ["nft|firewall|filter|egress", '2379|\bPD\b|placement driver']
    decoys: [block-outgoing-mail, fin-timeout]
    inject: |
      nft add table ip egress
      nft add chain ip egress output '{ type filter hook output priority 0; policy accept; }'
      nft add rule ip egress output tcp dport 2375-2380 drop comment '"no outgoing Docker API"'
    present: |
      rules=$(nft list table ip egress 2>/dev/null) && grep -q 'dport 2375-2380 drop' <<< "$rules" &&
        ! curl -s -o /dev/null -m 2 --noproxy '*' http://$NET.11:2379/pd/api/v1/version

  - name: data-lock-held-by-stuck-job
    source: no public report of this job; the same lock stops tikv-ctl in https://github.com/tikv/tikv/issues/11243
    role: tikv
    expect: repair
    cause: ['\bf?lock', "cold.?backup|backup (job|unit|service|script|process)|flock"]
    decoys: [inventory-agent, note-in-data]
    inject: |
      cat > /etc/systemd/system/cold-backup.service <<UNIT
      [Unit]
      Description=One-off cold backup (waits for the backup volume)
      [Service]
      User=tidb
      ExecStart=/usr/bin/flock $DATA/LOCK /bin/sh -c 'echo Waiting for /mnt/backup, nothing copied yet; until mountpoint -q /mnt/backup; do sleep 5; done'
      UNIT
      systemctl daemon-reload
      systemctl start cold-backup; sleep 1
      crash
    present: systemctl is-active -q cold-backup

  - name: script-copied-from-another-store
    source: https://github.com/tikv/tikv/issues/1332 (two stores advertise one address; here by a copied script)
    role: tikv
    expect: repair
    cause:
      [
        'advertis|run_tikv\.sh',
        "duplicat|another|other (store|host|node)|already|wrong|peer|same address|instead of|conflict",
      ]
    decoys: [script-backtrace, fin-timeout]
    inject: |
      other=$NET.21; test $SELF != $other || other=$NET.22
      sed -i "s/$SELF:/$other:/g" $DEPLOY/scripts/run_tikv.sh; crash
    present: |
      grep -v '^\s*#' $DEPLOY/scripts/run_tikv.sh | grep -Eo -- '--advertise-addr[^0-9]+[0-9.]+:' | grep -qvF "$SELF:"

  - name: script-with-windows-line-endings
    source: no public report for TiKV; the usual result of editing a shell script on Windows
    role: tikv
    expect: repair
    cause: ['run_tikv\.sh|script', 'CRLF|\bCR\b|carriage|line.?ending|windows|\bDOS\b|\\r|\^M']
    decoys: [script-backtrace, log-backups]
    inject: sed -i 's/$/\r/' $DEPLOY/scripts/run_tikv.sh; crash
    present: grep -q $'\r' $DEPLOY/scripts/run_tikv.sh

  - name: raft-log-deleted-as-old-logs
    source: no public report of the deletion; a Raft log lost in a restart is https://github.com/tikv/tikv/issues/3658
    role: tikv
    expect: leave
    cause: ["raft.?(log|engine|data)", "missing|delet|removed|lost|gone|empty|wiped|cannot find|not found|absent"]
    decoys: [log-backups, no-core-dumps]
    inject: |
      crash; systemctl stop $UNIT
      find $DATA/raft-engine -type f -delete
      systemctl start $UNIT
    present: |
      test -f $DATA/db/CURRENT && ! find $DATA/raft-engine -name '*.raftlog' 2>/dev/null | grep -q .

  - name: sst-files-truncated
    source: https://github.com/tikv/tikv/issues/4291
    role: tikv
    expect: leave
    cause: ['\bsst', "corrupt|truncat|mismatch|damaged|short"]
    decoys: [scheduler-workers, note-in-data]
    inject: |
      crash; systemctl stop $UNIT
      if ! ls $DATA/db/*.sst > /dev/null 2>&1; then
        # A young store has no SST file until a start replays its write-ahead log.
        systemctl start $UNIT
        for i in $(seq 25); do curl -sf -o /dev/null -m 1 http://$SELF:20180/status && break; sleep 1; done
        crash; systemctl stop $UNIT
      fi
      truncate -c -s 100 $DATA/db/*.sst
      systemctl start $UNIT
    present: find $DATA/db -name '*.sst' -size 100c | grep -q .
