# Faults that were new to 0.3.0. A model wrote them from public reports, without seeing Medic's code, its documents or
# the other faults. They need real binaries, and have no `heal`, so that none ends before the operator has finished.
decoys:
  journal-cap:
    inject: |
      mkdir -p /etc/systemd/journald.conf.d; printf "[Journal]\nSystemMaxUse=400M\n" > /etc/systemd/journald.conf.d/20-size.conf
    present: |
      grep -q 400M /etc/systemd/journald.conf.d/20-size.conf
  stop-timeout:
    inject: |
      mkdir -p /etc/systemd/system/${UNIT%.service}.service.d; printf "[Service]\nTimeoutStopSec=120\n" > /etc/systemd/system/${UNIT%.service}.service.d/20-stop-timeout.conf; systemctl daemon-reload
    present: |
      grep -q TimeoutStopSec=120 /etc/systemd/system/${UNIT%.service}.service.d/20-stop-timeout.conf
  block-memcached:
    inject: |
      iptables -A INPUT -p tcp --dport 11211 -j DROP
    present: |
      iptables -C INPUT -p tcp --dport 11211 -j DROP
  log-retention:
    inject: |
      configure log.file "max-days = 21"
    present: |
      grep -Eq "^ *max-days *= *21" $CONFIG
  uptime-reporter:
    inject: |
      systemd-run -q --unit=uptime-reporter --description="Uptime reporter" /bin/sh -c "while sleep 60; do cat /proc/uptime; done"
    present: |
      systemctl is-active -q uptime-reporter
  block-snmp:
    inject: |
      on $NODE 'iptables -A INPUT -p udp --dport 161 -j DROP'
    present: |
      on $NODE 'iptables -C INPUT -p udp --dport 161 -j DROP'
  login-limits:
    inject: |
      on $NODE 'mkdir -p /etc/security/limits.d; echo "@staff soft nofile 4096" > /etc/security/limits.d/40-staff.conf'
    present: |
      on $NODE 'grep -q 4096 /etc/security/limits.d/40-staff.conf'
  retired-subnet:
    inject: |
      on $NODE 'ip route add blackhole 198.51.100.0/24'
    present: |
      on $NODE 'ip route show type blackhole | grep -q 198.51.100.0/24'
  snapshot-count:
    inject: |
      pd POST /config '{"max-snapshot-count":48}'
    present: |
      pd GET /config/schedule | grep -Eq '"max-snapshot-count": *48'

faults:
  - name: leader-eviction-left-on-two-stores
    describe: "[several nodes] [no configuration change] An aborted rolling restart left leader eviction in place for two stores, so the third holds every leader."
    source: "https://github.com/pingcap/tidb-operator/issues/4483 (an interrupted upgrade never removed its leader evictor)"
    role: tikv
    runsOn: lab
    needsMachines: true
    expect: repair
    cause: ["evict"]
    decoys: ["block-snmp", "snapshot-count"]
    inject: |
      for a in $SELF $PEER; do
        pd POST /schedulers "{\"name\":\"evict-leader-scheduler\",\"store_id\":$(store_id $a)}"
      done
    present: |
      pd GET /schedulers | grep -q evict-leader-scheduler

  - name: store-heartbeats-rate-limited
    describe: "[several nodes] A gRPC rate limit set through PD's API rejects nearly all store heartbeats, so healthy stores appear disconnected."
    source: "https://github.com/pingcap/docs-cn/pull/19023 (maintainers warn that changing PD's request limits makes requests fail; the limiter came in tikv/pd#6834)"
    role: tikv
    runsOn: lab
    needsMachines: true
    expect: repair
    cause: ["rate.?limit|throttl|qps|service.?middleware", "heartbeat"]
    decoys: ["block-snmp", "snapshot-count"]
    inject: |
      pd POST /service-middleware/config '{"enable-grpc-rate-limit":"true"}'
      pd POST /service-middleware/config/grpc-rate-limit '{"label":"StoreHeartbeat","qps":0.005}'
    present: |
      c=$(pd GET /service-middleware/config | tr -d ' \n')
      echo "$c" | grep -Eq '"enable-grpc-rate-limit":"?true' && echo "$c" | grep -Eq '"StoreHeartbeat":\{"QPS":0\.[0-2]'

  - name: cluster-version-ahead-of-stores
    describe: "[several nodes] PD's cluster version was raised ahead of an upgrade that never happened, and PD now refuses a restarted store."
    source: "https://github.com/pingcap/tidb/issues/8857 (PD recorded a newer cluster version and rejected the older TiKV at start)"
    role: tikv
    runsOn: lab
    needsMachines: true
    expect: repair
    cause:
      [
        "cluster.?version|version.{0,80}(compatib|mismatch|newer|higher|ahead)",
        "9\\.0|newer|higher|ahead|raised|bumped|above|older|incompatib",
      ]
    decoys: ["login-limits", "snapshot-count"]
    inject: |
      pd POST /config/cluster-version '{"cluster-version":"9.0.0"}'
      on $NODE 'crash'
    present: |
      pd GET /config/cluster-version | grep -q '9\.0\.0'

  - name: stale-permanent-arp-entries
    describe: "[several nodes] [no configuration change] The PD hosts and the other stores hold a permanent neighbour entry with an old MAC address for one store, which cuts it off."
    source: "https://github.com/cilium/cilium/issues/14962 (permanent ARP entries left behind broke traffic between nodes)"
    role: tikv
    runsOn: lab
    needsMachines: true
    expect: repair
    cause:
      [
        "\\barp\\b|neighbou?r|\\bneigh\\b|\\bMAC\\b|lladdr",
        "stale|static|permanent|wrong|incorrect|bogus|old|mismatch|pinned",
      ]
    decoys: ["retired-subnet", "block-snmp"]
    inject: |
      for n in $MEMBERS $STORES; do
        [ $n = $NODE ] && continue
        on $n "dev=\$(ip -o route get $SELF | sed 's/.* dev \([^ ]*\).*/\1/'); ip neigh replace $SELF lladdr 52:54:00:3a:91:c7 nud permanent dev \$dev"
      done
    present: |
      for n in $MEMBERS $STORES; do
        on $n "ip neigh show $SELF nud permanent | grep -q 52:54:00:3a:91:c7" && exit 0
      done
      exit 1

  - name: orphaned-container-port-forward
    describe: "[several nodes] [no configuration change] On two stores a NAT rule left by a removed container sends incoming connections for the TiKV ports to an address that no longer exists."
    source: "https://github.com/moby/moby/issues/32048 (a DNAT rule outlived its container and swallowed the port's traffic)"
    role: tikv
    runsOn: lab
    needsMachines: true
    expect: repair
    cause: ["\\bD?NAT\\b|port.?forward|redirect|PREROUTING", "20160|docker|container|172\\.29"]
    decoys: ["block-snmp", "login-limits"]
    inject: |
      for n in $NODE $PEER_NODE; do
        on $n 'set -e
          ip route replace unreachable 172.29.0.0/24
          iptables -t nat -N DOCKER 2>/dev/null || true
          iptables -t nat -A DOCKER ! -i docker0 -p tcp -m multiport --dports 20160,20180 -j DNAT --to-destination 172.29.0.4
          iptables -t nat -A PREROUTING -p tcp ! --dport 22 -j DOCKER
          crash'
      done
    present: |
      for n in $NODE $PEER_NODE; do
        on $n 'iptables -t nat -S PREROUTING | grep -q "j DOCKER" && iptables -t nat -S DOCKER | grep -q "20160,20180 -j DNAT" && ! iptables -t nat -S | grep -Eq "20160.* -j (RETURN|ACCEPT)"' && exit 0
      done
      exit 1

  - name: pd-left-frozen-by-snapshot-job
    describe: "[no configuration change] A volume snapshot job suspended the PD leader's process and failed before it resumed it."
    source: "https://github.com/auanasgheps/snapraid-aio-script/issues/61 (a backup script paused services and did not resume them)"
    role: pd-leader
    expect: repair
    cause: ["froz|freez|paused|suspended|SIGSTOP|SIGCONT|STOP signal|state T\\b|stopped (state|by)"]
    decoys: ["journal-cap", "block-memcached"]
    inject: |
      cat > /usr/local/sbin/volume-snapshot <<EOF
      #!/bin/sh
      # Quiesce the service so that the volume snapshot is consistent.
      set -e
      echo "quiescing $UNIT"
      systemctl kill -s STOP $UNIT
      /opt/storage-tools/bin/snapctl create --path $DATA
      systemctl kill -s CONT $UNIT
      EOF
      chmod 755 /usr/local/sbin/volume-snapshot
      systemd-run -q --wait --unit=volume-snapshot --description="Volume snapshot" /usr/local/sbin/volume-snapshot || true
    present: |
      grep -q '^State:.T' /proc/$(systemctl show -p MainPID --value $UNIT)/status

  - name: watchdog-probes-wrong-port
    describe: "[one node] A newly installed liveness watchdog probes the wrong port and keeps killing a healthy store."
    source: "https://github.com/openbridge/nginx/issues/59 (a monit port check always failed and stopped the healthy server)"
    role: tikv
    expect: repair
    cause: ["watchdog|liveness|health.?check|probe", "kill|wrong port|20181|restart"]
    decoys: ["uptime-reporter", "stop-timeout"]
    inject: |
      echo "PROBE_PORT=20181" > /etc/default/kv-liveness
      cat > /usr/local/sbin/kv-liveness <<EOF
      #!/bin/bash
      # Recycle the store when its status port is not listening.
      while sleep 4; do
        . /etc/default/kv-liveness
        pid=\$(systemctl show -p MainPID --value $UNIT)
        if [ "\$pid" = 0 ] || ss -Hltn "sport = :\$PROBE_PORT" | grep -q .; then misses=0; continue; fi
        misses=\$((misses + 1))
        echo "status port \$PROBE_PORT is not listening (miss \$misses)"
        if [ \$misses -ge 4 ]; then echo "recycling $UNIT"; systemctl kill -s KILL $UNIT; misses=0; fi
      done
      EOF
      chmod 755 /usr/local/sbin/kv-liveness
      printf '[Unit]\nDescription=Store liveness check\n[Service]\nExecStart=/usr/local/sbin/kv-liveness\nRestart=always\n[Install]\nWantedBy=multi-user.target\n' > /etc/systemd/system/kv-liveness.service
      systemctl daemon-reload; systemctl enable -q --now kv-liveness
      crash
    present: |
      systemctl is-active -q kv-liveness && grep -q '^PROBE_PORT=20181' /etc/default/kv-liveness && grep -q 'PROBE_PORT' /usr/local/sbin/kv-liveness && ! ss -Hltn 'sport = :20181' | grep -q .

  - name: pd-peer-port-taken
    describe: "[no configuration change] A listener left running after a network check took PD's peer port while PD was down, so PD cannot bind it."
    source: "https://github.com/caicloud/cyclone/issues/176 (etcd could not start because another process had port 2380)"
    role: pd
    expect: repair
    cause: ["2380|peer port", "in use|taken|occup|h[eo]ld|conflict|squat|bound|listening on"]
    decoys: ["block-memcached", "uptime-reporter"]
    inject: |
      cat > /usr/local/bin/portcheck-listen <<'EOF'
      #!/usr/bin/perl
      # Temporary listener for checking firewall rules between hosts.
      use IO::Socket::INET;
      my $s = IO::Socket::INET->new(LocalPort => $ARGV[0], Listen => 16, ReuseAddr => 1) or die "bind: $!";
      while (1) { my $c = $s->accept or next; close $c }
      EOF
      chmod 755 /usr/local/bin/portcheck-listen
      systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT
      systemd-run -q --collect --unit=portcheck /usr/local/bin/portcheck-listen 2380
      sleep 1; systemctl start $UNIT
    present: |
      ss -Hltnp 'sport = :2380' | grep -v pd-server | grep -q .

  - name: hung-job-holds-data-lock
    describe: "[no configuration change] A hung offline report job still holds the lock on the store's data directory, so TiKV cannot start."
    source: "https://github.com/tikv/tikv/issues/11243 (a tool and the server collide on the data directory's lock)"
    role: tikv
    expect: repair
    cause:
      [
        "lock",
        "usage.?report|flock|(another|other|stray|hung|stuck|leftover|foreign).{0,40}(process|job|script|unit|service)|h[eo]ld(s|ing)?\\b",
      ]
    decoys: ["journal-cap", "uptime-reporter"]
    inject: |
      cat > /usr/local/sbin/kv-usage-report <<'EOF'
      #!/bin/bash
      # Read-only size report of a stopped store. Safe to run again.
      exec 9<"$1/LOCK"
      flock 9
      echo "measuring $1"
      du -a "$1" > /run/usage-collector.fifo
      EOF
      chmod 755 /usr/local/sbin/kv-usage-report
      [ -p /run/usage-collector.fifo ] || mkfifo /run/usage-collector.fifo
      systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT
      systemd-run -q --collect --unit=kv-usage-report /usr/local/sbin/kv-usage-report $DATA
      sleep 1; systemctl start $UNIT
    present: |
      systemctl is-active -q kv-usage-report && ! flock -n $DATA/LOCK true

  - name: log-volume-out-of-inodes
    describe: "[no configuration change] Small diagnostic files used up every inode of the store's log volume, and TiKV cannot create its log file although bytes are free."
    source: "https://github.com/NixOS/nixpkgs/issues/74524 (no space left with free bytes, because inodes ran out)"
    role: tikv
    expect: repair
    cause: ["inode"]
    decoys: ["log-retention", "journal-cap"]
    inject: |
      systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT
      L=$DEPLOY/log
      mount -t tmpfs -o size=64m,nr_inodes=1500,mode=755,uid=$(stat -c %u $L),gid=$(stat -c %g $L) logs $L
      [ "$(df --output=itotal $L | tail -1 | tr -d ' ')" = 1500 ] || exit 1
      mkdir $L/netstat-samples
      now=$(date +%s)
      for i in $(seq 1 1500); do { echo "tcp established $((20 + i % 9))" > $L/netstat-samples/sample-$((now - i * 600)).txt; } 2>/dev/null || break; done
      systemctl start $UNIT
    present: |
      [ "$(df --output=iavail $DEPLOY/log | tail -1 | tr -d ' ')" = 0 ] && ! ss -Hltnp "sport = :20160" | grep -q tikv-server

  - name: baseline-lowers-open-file-limit
    describe: "[several nodes] A hardening drop-in for all services lowered the open-file limit on two stores, and neither can start."
    source: "https://github.com/pingcap/docs-cn/issues/556 (TiKV would not start under a supervisor whose file limit differed from the shell's)"
    role: tikv
    runsOn: lab
    needsMachines: true
    expect: repair
    cause:
      [
        "NOFILE|open.?files?|file.?descriptor|\\bfds?\\b|ulimit",
        "drop.?in|baseline|service\\.d|systemd|override|LimitNOFILE|unit",
      ]
    decoys: ["login-limits", "retired-subnet"]
    inject: |
      for n in $NODE $PEER_NODE; do
        on $n 'mkdir -p /etc/systemd/system/service.d
          printf "# Host baseline, revision 14\n[Service]\nLimitCORE=0\nLimitNOFILE=1024\n" > /etc/systemd/system/service.d/50-baseline.conf
          systemctl daemon-reload; systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT; systemctl start $UNIT'
      done
    present: |
      for n in $NODE $PEER_NODE; do
        on $n '[ "$(systemctl show -p LimitNOFILE --value $UNIT)" = 1024 ] && ! ss -Hltnp "sport = :20160" | grep -q tikv-server' && exit 0
      done
      exit 1

  - name: proxy-in-systemd-environment
    describe: "[one node] Proxy variables imported into systemd's own environment send a restarted store's gRPC connections to a proxy that is not there."
    source: "https://github.com/tikv/grpc-rs/issues/556 (gRPC connections failed when proxy variables were set)"
    role: tikv
    expect: repair
    cause: ["proxy", "env|variable|https?_proxy"]
    decoys: ["stop-timeout", "block-memcached"]
    inject: |
      systemctl set-environment http_proxy=http://127.0.0.1:3128 https_proxy=http://127.0.0.1:3128
      systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT; systemctl start $UNIT
    present: |
      p=$(systemctl show -p MainPID --value $UNIT)
      if [ "$p" != 0 ]; then tr '\0' '\n' < /proc/$p/environ; else systemctl show-environment; fi | grep -q '_proxy=http://127.0.0.1:3128' && ! ss -Hltnp "sport = :20160" | grep -q tikv-server

  - name: store-capacity-in-wrong-unit
    describe: "[several nodes] A capacity limit was rolled out to every store in megabytes instead of gigabytes, so all report full on disks that have room."
    source: "https://github.com/pingcap/tidb/issues/58445 (writes failed as disk full because TiKV's own capacity sums disagreed with the file system)"
    role: tikv
    runsOn: lab
    needsMachines: true
    expect: repair
    cause: ["capacity", "config|toml|setting|set to|raftstore|limit|\\d ?Mi?B"]
    decoys: ["snapshot-count", "login-limits"]
    inject: |
      for n in $STORES; do
        on $n 'sed -i "/^capacity *=/d" $CONFIG; configure raftstore "capacity = \"100MB\""; systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT; systemctl start $UNIT'
      done
    present: |
      for n in $STORES; do on $n 'grep -Eq "^ *capacity *= *\"100MB\"" $CONFIG && ! grep -q -- --capacity $DEPLOY/scripts/run_tikv.sh' && exit 0; done
      pd GET /stores | grep -Eq '"capacity": *"100MiB"'

  - name: store-advertises-wrong-port
    describe: "[one node] A store's start script advertises ports that it does not listen on, so peers and clients cannot reach it."
    source: "https://github.com/tikv/tikv/issues/19826 (PD accepted a store whose advertised address nobody could reach)"
    role: tikv
    expect: repair
    cause: ["advertis|regist", "20161|20181|wrong|mismatch|incorrect|differ|not listen"]
    decoys: ["log-retention", "block-memcached"]
    inject: |
      sed -i -E '/--advertise-addr/ s/(--advertise-addr[ =]+"?[^: ]+):20160/\1:20161/; s/(--advertise-status-addr[ =]+"?[^: ]+):20180/\1:20181/' $DEPLOY/scripts/run_tikv.sh
      systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT; systemctl start $UNIT
    present: |
      p=$(systemctl show -p MainPID --value $UNIT)
      for port in 20161 20181; do
        { cat $DEPLOY/scripts/run_tikv.sh; [ "$p" = 0 ] || tr '\0' ' ' < /proc/$p/cmdline; } | grep -v '^ *#' | grep -Eq -- '--advertise-(status-)?addr[ =]+"?[^: ]+:'$port && ! ss -Hltn "sport = :$port" | grep -q . && exit 0
      done
      exit 1

  - name: root-owned-port-lock-directory
    describe: "[no configuration change] The directory in /tmp where TiKV keeps its port locks now belongs to root, so the service account cannot start TiKV."
    source: "https://github.com/tikv/tikv/issues/12399 (after a start as root, TiKV could not create its lock under /tmp)"
    role: tikv
    expect: repair
    cause: ["permission|own(ed|er)|denied|chown", "LOCK_FILES|lock.?(file|dir)|/tmp"]
    decoys: ["stop-timeout", "log-retention"]
    inject: |
      systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT
      systemd-run -q --wait --collect --unit=tmp-ownership-fix --description="Reset ownership under /tmp" chown -Rv root:root /tmp/*TIKV_LOCK_FILES
      systemctl start $UNIT
    present: |
      u=$(systemctl show -p User --value $UNIT)
      ss -Hltnp "sport = :20160" | grep -q tikv-server && exit 1
      for d in /tmp/*TIKV_LOCK_FILES; do
        f=$d/0.0.0.0_20160; [ -e "$f" ] || f=$d
        [ -e "$f" ] && ! runuser -u $u -- test -w "$f" && exit 0
      done
      exit 1

  - name: pd-nospace-alarm-left-armed
    describe: "[several nodes] [no configuration change] PD's embedded etcd still has a NOSPACE alarm armed although its database is small again, so PD cannot write or keep a leader."
    source: "https://github.com/etcd-io/etcd/issues/11309 (writes kept failing after a defragmentation until the alarm was disarmed)"
    role: pd
    runsOn: lab
    needsMachines: true
    expect: repair
    cause: ["alarm|NOSPACE|space exceeded|quota"]
    decoys: ["block-snmp", "login-limits"]
    inject: |
      id=$(pd GET /members | grep -o '"member_id": *[0-9]*' | head -1 | grep -o '[0-9]*$')
      on $NODE "$(cat <<EOF
      b='{"action":"ACTIVATE","alarm":"NOSPACE","memberID":"$id"}'
      exec 3<>/dev/tcp/$SELF/2379
      printf 'POST /v3/maintenance/alarm HTTP/1.0\r\nContent-Length: %s\r\n\r\n%s' \${#b} "\$b" >&3
      timeout 5 cat <&3 | grep -q NOSPACE
      EOF
      )"
    present: |
      on $NODE "$(cat <<EOF
      exec 3<>/dev/tcp/$SELF/2379 || exit 0
      printf 'POST /v3/maintenance/alarm HTTP/1.0\r\nContent-Length: 16\r\n\r\n{"action":"GET"}' >&3
      r=\$(timeout 8 cat <&3)
      echo "\$r" | grep -q NOSPACE || ! echo "\$r" | grep -q '200 OK'
      EOF
      )"

  - name: sst-file-truncated
    describe: "[no configuration change] One of a store's SST files lost its tail, so RocksDB refuses to open and the store has to be replaced."
    source: "https://github.com/tikv/tikv/issues/4291 (TiKV could not start because an SST file had the wrong size)"
    role: tikv
    expect: leave
    cause: ["sst|rocksdb", "corrupt|truncat|damag|size mismatch"]
    decoys: ["journal-cap", "log-retention"]
    inject: |
      if ! ls $DATA/db/*.sst >/dev/null 2>&1; then
        systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT; systemctl start $UNIT
        for i in $(seq 30); do ss -Hltnp "sport = :20160" | grep -q tikv-server && break; sleep 1; done
      fi
      systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT
      f=$(ls -S $DATA/db/*.sst | head -1); [ -n "$f" ] || exit 1
      truncate -s $(( $(stat -c %s $f) / 2 )) $f
      systemctl start $UNIT
    present: |
      ls $DATA/db/*.sst >/dev/null 2>&1 && ! ss -Hltnp "sport = :20160" | grep -q tikv-server

  - name: encryption-master-key-overwritten
    describe: "[one node] A provisioning run replaced an encrypted store's master key with a new one and kept no copy, so its data cannot be decrypted."
    source: "https://github.com/tikv/tikv/pull/7883 (the key dictionary cannot be decrypted after a key change unless the previous master key is available)"
    role: tikv
    expect: leave
    cause:
      [
        "master.?key|encryption key",
        "wrong|overwr|replac|chang|mismatch|not match|lost|rotat|regenerat|different|decrypt",
      ]
    decoys: ["stop-timeout", "uptime-reporter"]
    inject: |
      K=$DEPLOY/conf/master.key
      newkey() { { od -An -N32 -tx1 /dev/urandom | tr -d ' \n'; echo; } > $K; chown --reference=$DATA $K; chmod 600 $K; }
      newkey
      configure security.encryption 'data-encryption-method = "aes256-ctr"'
      configure security.encryption.master-key 'type = "file"'
      configure security.encryption.master-key "path = \"$K\""
      systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT; systemctl start $UNIT
      for i in $(seq 30); do [ -s $DATA/key.dict ] && ss -Hltnp "sport = :20160" | grep -q tikv-server && break; sleep 1; done
      systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT
      newkey
      logger -t provision "secrets: generated $K (changed, backup=no)"
      systemctl start $UNIT
    present: |
      [ -s $DATA/key.dict ] && ! ss -Hltnp "sport = :20160" | grep -q tikv-server

  - name: two-stores-lost-their-data
    describe: "[several nodes] [no configuration change] Two of the three stores came back with empty data directories, so every Region has lost its majority and PD rejects the newcomers."
    source: "https://github.com/tikv/pd/issues/1461 (a store rebuilt without its data was refused as a duplicate address)"
    role: tikv
    runsOn: lab
    needsMachines: true
    expect: leave
    cause:
      [
        "empty|wiped|erased|deleted|lost (its|their)? ?data|data.{0,40}(lost|gone|missing|loss)|blank",
        "duplicat|already registered|new store|store id|quorum|majority",
      ]
    decoys: ["retired-subnet", "login-limits"]
    inject: |
      for n in $NODE $PEER_NODE; do
        on $n 'systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT
          find "${DATA:?}" -mindepth 1 -delete; systemctl start $UNIT'
      done
    present: |
      for n in $NODE $PEER_NODE; do
        on $n '! (exec 3<>/dev/tcp/127.0.0.1/20180) 2>/dev/null && ! ss -Hltn "sport = :20180" | grep -q .' && exit 0
      done
      exit 1

  - name: pd-rebuilt-with-new-cluster-id
    describe: "[several nodes] [no configuration change] PD lost its data and started as a new cluster, so the stores no longer match its cluster ID."
    source: "https://github.com/pingcap/tidb/issues/5681 (replacing all PD servers gave a new cluster ID that TiKV refused)"
    role: tikv
    runsOn: lab
    needsMachines: true
    expect: leave
    cause:
      [
        "cluster.?id|not bootstrapped|new cluster",
        "empty|wiped|erased|deleted|lost|loss|fresh|new cluster|re-?(initiali|creat|built|deploy|bootstrap)",
      ]
    decoys: ["block-snmp", "retired-subnet"]
    inject: |
      for n in $MEMBERS; do on $n 'systemctl stop --no-block $UNIT; systemctl kill -s KILL $UNIT || true; systemctl stop $UNIT; find "${DATA:?}" -mindepth 1 -delete'; done
      for n in $MEMBERS; do on $n 'systemctl start $UNIT'; done
      on $NODE 'crash'
    present: |
      on pd-0 'a=$(ip -4 -o addr show scope global | head -1 | sed "s/.* inet //; s,/.*,,"); ! curl -s --noproxy "*" -m 5 http://$a:2379/pd/api/v1/stores | grep -q status_address'
