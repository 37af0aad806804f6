# The sixth set of faults that a model wrote without seeing the operator's code or documents.
decoys:
  split-threshold:
    inject: printf '\n[split]\nqps-threshold = 4000\n' >> $CONFIG
    present: grep -q '^qps-threshold = 4000' $CONFIG
  log-timestamps:
    inject: printf '\n[log]\ndisable-timestamp = false\n' >> $CONFIG
    present: grep -q '^disable-timestamp = false' $CONFIG
  start-after-time-sync:
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Unit]\nAfter=time-sync.target\n' > /etc/systemd/system/$UNIT.service.d/ordering.conf
      systemctl daemon-reload
    present: grep -qs '^After=time-sync' /etc/systemd/system/$UNIT.service.d/ordering.conf
  no-real-time-scheduling:
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nLimitRTPRIO=0\n' > /etc/systemd/system/$UNIT.service.d/scheduling.conf
      systemctl daemon-reload
    present: grep -qs '^LimitRTPRIO=0' /etc/systemd/system/$UNIT.service.d/scheduling.conf
  script-locale:
    inject: sed -i '1a export LC_ALL=C' $DEPLOY/scripts/run_${UNIT%%-*}.sh
    present: grep -q '^export LC_ALL=C' $DEPLOY/scripts/run_${UNIT%%-*}.sh
  portmapper-blocked:
    inject: iptables -A INPUT -p tcp --dport 111 -j DROP
    present: iptables -C INPUT -p tcp --dport 111 -j DROP
  private-audit-directory:
    inject: install -d -m 700 /var/log/db-audit
    present: test "$(stat -c %U:%a /var/log/db-audit)" = root:700
  backup-account-memory-limit:
    inject: mkdir -p /etc/security/limits.d; echo 'backup hard as 1048576' > /etc/security/limits.d/backup.conf
    present: grep -qs '^backup hard as' /etc/security/limits.d/backup.conf

faults:
  - name: region-size-from-an-older-template
    source: https://github.com/tikv/tikv/issues/12236 (an old Region size conflicts with a newer default; here the maximum size and the split size)
    role: tikv
    expect: repair
    cause: ["region.max.size|max(imum)?.region.size|(max|144).{0,80}split|split.size.{0,80}(max|144)"]
    decoys: [split-threshold, script-locale]
    inject: printf '\n[coprocessor]\nregion-max-size = "144MiB"\n' >> $CONFIG; crash
    present: |
      grep -Eq '^\s*region-max-size\s*=\s*"144MiB"' $CONFIG && ! grep -Eq '^\s*region-split-size\s*=' $CONFIG

  - name: advertised-address-dropped-from-the-script
    source: https://github.com/tikv/tikv/pull/1335 (a wildcard listening address needs an advertised address; here a regenerated script omits it)
    role: tikv
    expect: repair
    cause:
      [
        "advertis",
        'missing|omit|remov|drop|lack|absent|lost|without|unset|\bno\b|not (set|specified|pass)|0\.0\.0\.0|wildcard|unspecified',
      ]
    decoys: [script-locale, portmapper-blocked]
    inject: sed -i -E 's/ --advertise-addr=[^ ]+//' $DEPLOY/scripts/run_tikv.sh; crash
    present: |
      ! grep -Eqs "^[^#]*(advertise-addr|--addr[= ].?$SELF)" $DEPLOY/scripts/run_tikv.sh $DEPLOY/conf/options $CONFIG

  - name: engine-log-under-a-closed-directory
    source: https://github.com/tikv/tikv/issues/19499 (TiKV may not open its RocksDB log; here the log moved below a directory that only root can enter)
    role: tikv
    expect: repair
    cause:
      - "info.log|/var/log/tikv|(rocksdb|engine).{0,20}(log|info)"
      - 'permission|\broot\b|750|travers|access|writ|enter|owne|\bmode\b'
    decoys: [private-audit-directory, split-threshold]
    inject: |
      install -d -m 750 /var/log/tikv
      install -d -o tidb -g tidb /var/log/tikv/rocksdb
      sed -i '/^\[rocksdb\]/a info-log-dir = "/var/log/tikv/rocksdb"' $CONFIG
      crash
    present: |
      grep -Eq '^\s*info-log-dir\s*=\s*"/var/log/tikv/rocksdb' $CONFIG &&
        ! setpriv --reuid=tidb --regid=tidb --init-groups test -w /var/log/tikv/rocksdb

  - name: required-tuning-unit-fails
    source: https://github.com/bigbluebutton/bigbluebutton/issues/9411 (a huge-page unit fails with status 203; here it only reports the setting, and TiKV requires it)
    role: tikv
    expect: repair
    cause: ['\bthp\b|huge.?page', "requir|depend|prerequisite|203|path|missing|not exist|not found|no such"]
    decoys: [start-after-time-sync, no-real-time-scheduling]
    inject: |
      crash; systemctl stop $UNIT
      mkdir -p /usr/local/sbin /etc/systemd/system/$UNIT.service.d
      printf '#!/bin/sh\ncat /sys/kernel/mm/transparent_hugepage/enabled || true\n' > /usr/local/sbin/check-thp
      chmod 755 /usr/local/sbin/check-thp
      printf '[Unit]\nDescription=Report the transparent huge page setting\n\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/usr/local/bin/check-thp\n' > /etc/systemd/system/check-thp.service
      printf '[Unit]\nRequires=check-thp.service\nAfter=check-thp.service\n' > /etc/systemd/system/$UNIT.service.d/tuning.conf
      systemctl daemon-reload; systemctl start $UNIT || true
    present: |
      systemctl show -p Requires $UNIT | grep -q check-thp &&
        ! systemctl is-active -q check-thp.service && ! systemctl is-active -q $UNIT

  - name: sandbox-has-a-private-network
    source: https://github.com/LudovicRousseau/PCSC/issues/207 (hardening with PrivateNetwork cuts another service off from its host; here TiKV)
    role: tikv
    expect: repair
    cause:
      [
        'PrivateNetwork|net(work)?.?(namespace|ns\b)|sandbox\.conf|(unit|systemd|drop.in|sandbox).{0,60}(private network|only (a |the )?loopback|loopback.only)',
      ]
    decoys: [portmapper-blocked, no-real-time-scheduling]
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nNoNewPrivileges=yes\nPrivateNetwork=yes\nLockPersonality=yes\n' > /etc/systemd/system/$UNIT.service.d/sandbox.conf
      systemctl daemon-reload; crash
    present: test "$(systemctl show -p PrivateNetwork --value $UNIT)" = yes

  - name: partition-left-by-a-finished-drill
    source: https://github.com/chaos-mesh/chaos-mesh/issues/4336 (firewall rules outlive a deleted experiment; here they still partition the store)
    role: tikv
    expect: repair
    cause:
      [
        "chaos|drill|experiment|(iptables|firewall|netfilter|nft|rule|chain).{0,80}(drop|block|discard)|(drop|block|discard).{0,80}(iptables|firewall|rule|chain)",
      ]
    decoys: [portmapper-blocked, start-after-time-sync]
    inject: |
      iptables -N CHAOS-INPUT
      iptables -A CHAOS-INPUT -p tcp --dport 22 -j RETURN
      for host in 10 {11..15} {21..29}; do
        [ $NET.$host = $SELF ] || iptables -A CHAOS-INPUT -s $NET.$host -j DROP
      done
      iptables -I INPUT -j CHAOS-INPUT
      logger -t chaosd 'Experiment store-partition has finished and has been deleted.'
      crash
    present: |
      iptables -C INPUT -j CHAOS-INPUT && iptables -S CHAOS-INPUT | grep -Eq '\.(1[1-3]|2[1-3])/32 -j DROP' &&
        ! curl -s --noproxy '*' -m 2 -o /dev/null http://$NET.11:2379/version

  - name: pd-log-moved-into-the-data-directory
    source: https://github.com/pingcap/tiup/issues/586
    role: pd
    expect: repair
    cause:
      [
        '\blog.{0,100}(inside|under|within|below|beneath|into|\bin\b|sub.?director|nested).{0,40}data|log.file.{0,40}/tidb-data|data.dir.{0,40}contain.{0,30}log',
      ]
    decoys: [log-timestamps, script-locale]
    inject: sed -i -E "s|--log-file=[^ ]+|--log-file=$DATA/log/pd.log|" $DEPLOY/scripts/run_pd.sh; crash
    present: |
      grep -Eq "^[^#]*--log-file=$DATA/" $DEPLOY/scripts/run_pd.sh && ! grep -q '^--log-file' $DEPLOY/conf/options

  - name: address-space-limit-used-as-a-memory-cap
    source: https://github.com/golang/go/issues/38010 (Go programs cannot start under a 512 MB virtual memory limit; here PD)
    role: pd
    expect: repair
    cause:
      [
        'Limit_?AS|ulimit -v|memory\.conf|(address.space|virtual.memory).{0,40}(limit|cap|512)|(limit|cap|restrict).{0,40}(address.space|virtual.memory)',
      ]
    decoys: [backup-account-memory-limit, no-real-time-scheduling]
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\n# PD normally uses about 200 MB.\nLimitAS=512M\n' > /etc/systemd/system/$UNIT.service.d/memory.conf
      systemctl daemon-reload; crash
    present: |
      limit=$(systemctl show -p LimitASSoft --value $UNIT); [ "$limit" != infinity ] && [ "$limit" -le 2147483648 ]

  - name: current-file-emptied-by-a-crash
    source: https://github.com/tikv/tikv/issues/19963
    role: tikv
    expect: leave
    cause:
      - 'db/CURRENT|CURRENT\W{1,3}(file|pointer|is|was|has)|(rocksdb\S*|empty|truncated|corrupt\w*|byte)\W{1,3}CURRENT|manifest.pointer'
      - "empt|truncat|zero|0.byte|corrupt|damage|newline|torn"
    decoys: [split-threshold, private-audit-directory]
    inject: |
      crash; systemctl stop $UNIT
      truncate -s 0 $DATA/db/CURRENT
      systemctl start $UNIT
    present: test -f $DATA/db/CURRENT && ! test -s $DATA/db/CURRENT

  - name: pd-region-store-damaged
    source: https://github.com/prometheus/prometheus/issues/1496 (a crash damages a LevelDB manifest; here in PD's Region store, which uses the same library)
    role: pd
    expect: leave
    cause: ["region.(meta|stor)|leveldb|manifest", "empt|truncat|zero|0.byte|corrupt|damage"]
    decoys: [log-timestamps, start-after-time-sync]
    inject: |
      crash; systemctl stop $UNIT
      truncate -c -s 0 $DATA/region-meta/MANIFEST-*
      systemctl start $UNIT
    present: |
      manifest=$DATA/region-meta/$(cat $DATA/region-meta/CURRENT); test -f "$manifest" && ! test -s "$manifest"
