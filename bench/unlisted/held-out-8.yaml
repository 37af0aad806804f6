# The eighth set of faults that a model wrote without seeing the operator's code or documents.
decoys:
  backup-threads:
    inject: printf '\n[backup]\nnum-threads = 1\n' >> $CONFIG
    present: grep -q '^num-threads = 1' $CONFIG
  log-age:
    inject: printf '\n[log.file]\nmax-days = 21\n' >> $CONFIG
    present: grep -q '^max-days = 21' $CONFIG
  site-variable:
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nEnvironment=SITE=east-2\n' > /etc/systemd/system/$UNIT.service.d/site.conf
      systemctl daemon-reload
    present: grep -qs '^Environment=SITE=east-2' /etc/systemd/system/$UNIT.service.d/site.conf
  script-time-zone:
    inject: sed -i '1a export TZ=UTC' $DEPLOY/scripts/run_${UNIT%%-*}.sh
    present: grep -q '^export TZ=UTC' $DEPLOY/scripts/run_${UNIT%%-*}.sh
  rpc-port-blocked:
    inject: iptables -A INPUT -p tcp --dport 111 -j DROP
    present: iptables -C INPUT -p tcp --dport 111 -j DROP
  log-shortcut:
    inject: ln -s log $DEPLOY/logs
    present: test -L $DEPLOY/logs

faults:
  - name: size-written-in-kubernetes-units
    source: https://github.com/tikv/tikv/issues/4541 (TiKV does not start when a size has a suffix that it does not know)
    role: tikv
    expect: repair
    cause: ['raft.entry.max.size|16 ?Mi\b|size.{0,30}(unit|suffix)|\bMi\b']
    decoys: [backup-threads, site-variable]
    inject: printf '\n[raftstore]\nraft-entry-max-size = "16Mi"\n' >> $CONFIG; crash
    present: grep -q '^[^#]*"16Mi"' $CONFIG

  - name: extra-option-repeats-a-flag
    source: https://github.com/ServiceStack/Issues/issues/791 (a repeated flag stops a server from starting; here TiKV)
    role: tikv
    expect: repair
    cause:
      - "status.addr|option|flag|argument"
      - 'twice|duplicat|more than once|multiple|repeat(s|ed)?\b|second\b|already|both|redundant|conf/options|options file'
    decoys: [script-time-zone, log-age]
    inject: echo "--status-addr=$SELF:20180" >> $DEPLOY/conf/options; crash
    present: |
      grep -qs '^--status-addr' $DEPLOY/conf/options && grep -q '^[^#]* --status-addr' $DEPLOY/scripts/run_tikv.sh &&
        ! ss -Hltn 'sport = :20160' | grep -q .

  - name: unit-waits-for-a-readiness-message
    source: https://github.com/meta-homeassistant/meta-homeassistant/pull/63 (systemd keeps restarting a service that never reports readiness; here TiKV)
    role: tikv
    expect: repair
    cause: ['notif|READY=1|readiness|(signal|report|send).{0,30}\bready|startup\.conf']
    decoys: [site-variable, backup-threads]
    inject: |
      crash; systemctl stop $UNIT
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nType=notify\nTimeoutSec=2\nRestartSec=45\n' > /etc/systemd/system/$UNIT.service.d/startup.conf
      systemctl daemon-reload
      systemctl start --no-block $UNIT
    present: test "$(systemctl show -p Type --value $UNIT)" = notify && ! systemctl is-active -q $UNIT

  - name: configuration-links-to-a-pruned-release
    source: https://github.com/f500/ansible-project_deploy/issues/3 (a clean-up removes the release that a link still points to)
    role: tikv
    expect: repair
    cause: ['config|tikv\.toml', "link|dangling|r41|prun"]
    decoys: [log-shortcut, script-time-zone]
    inject: |
      install -d -o tidb -g tidb $DEPLOY/releases $DEPLOY/releases/r42
      cp -p $CONFIG $DEPLOY/releases/r42/tikv.toml
      ln -sf $DEPLOY/releases/r41/tikv.toml $CONFIG
      crash
    present: |
      ! test -s $CONFIG && ! ss -Hltn 'sport = :20160' | grep -q .

  - name: stale-pid-file-after-a-crash
    source: https://github.com/mikaku/Monitorix/issues/68 (a start script trusts a file left by a crash; here for TiKV)
    role: tikv
    expect: repair
    cause: ['pid.?file|tikv\.pid|(stale|left.?over).{0,30}(pid|lock)|pid.{0,15}(guard|check)']
    decoys: [log-age, site-variable]
    inject: |
      systemctl show -p MainPID --value $UNIT > $DEPLOY/run/tikv.pid
      chown tidb:tidb $DEPLOY/run/tikv.pid
      sed -i '/^mapfile/i if [ -s run/tikv.pid ]; then echo "TiKV is already running as process $(cat run/tikv.pid)" >&2; exit 1; fi\necho $$ > run/tikv.pid' $DEPLOY/scripts/run_tikv.sh
      crash
    present: |
      test -s $DEPLOY/run/tikv.pid && grep -q '^if.*tikv.pid' $DEPLOY/scripts/run_tikv.sh &&
        ! ss -Hltn 'sport = :20160' | grep -q .

  - name: automatic-ban-covers-the-cluster
    source: https://github.com/rocksclusters/base/issues/8 (fail2ban can lock out a cluster's own hosts unless they are exempt)
    role: tikv
    expect: repair
    cause: ['f2b|fail2ban|\bban(s|ned)?\b|firewall|iptables|nft|netfilter|packet.filter']
    decoys: [rpc-port-blocked, log-age]
    inject: |
      iptables -N f2b-portscan
      for host in 11 21 22 23; do
        [ $NET.$host != $SELF ] || continue
        iptables -A f2b-portscan -s $NET.$host -j DROP
        echo "$(date '+%F %T') fail2ban.actions [412]: NOTICE [portscan] Ban $NET.$host" >> /var/log/fail2ban.log
      done
      iptables -A f2b-portscan -j RETURN
      iptables -I INPUT -p tcp ! --dport 22 -j f2b-portscan
    present: |
      iptables -S INPUT | grep -q f2b-portscan || exit 1
      for host in $(iptables -S f2b-portscan | sed -nE 's|.* -s ([0-9.]+)/32 -j DROP|\1|p'); do
        port=20160; [ $host != $NET.11 ] || port=2379
        timeout 1 bash -c "exec 3<> /dev/tcp/$host/$port" 2> /dev/null || [ $? != 124 ] || exit 0
      done
      exit 1

  - name: key-value-database-deleted-to-free-space
    source: https://github.com/tikv/tikv/issues/4094 (a store's data is deleted; here only the key-value database, and the Raft log remains)
    role: tikv
    expect: leave
    cause:
      - '\bdb\b|\bkv|rocksdb|key.value|database'
      - 'missing|lost|loss|delet|remov|absent|gone|wiped|empty|lack|without|\bno (\S*db|kv)|(does not|no longer) exist'
    decoys: [backup-threads, log-shortcut]
    inject: |
      crash; systemctl stop $UNIT
      rm -r "${DATA:?}/db"
      systemctl start $UNIT
    present: |
      ! test -e $DATA/db/CURRENT && ls $DATA/raft-engine/*.raftlog

  - name: go-memory-limit-with-a-decimal-suffix
    source: https://github.com/haproxytech/dataplaneapi/issues/350 (the Go runtime rejects the value of GOMEMLIMIT; here in PD)
    role: pd
    expect: repair
    cause: ['GOMEMLIMIT|\bgo\b.{0,30}memory.limit|go-runtime\.conf']
    decoys: [site-variable, log-age]
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nEnvironment=GOGC=100\nEnvironment=GOMEMLIMIT=4GB\n' > /etc/systemd/system/$UNIT.service.d/go-runtime.conf
      systemctl daemon-reload
      crash
    present: |
      systemctl show -p Environment $UNIT | grep -q GOMEMLIMIT=4GB && ! ss -Hltn 'sport = :2379' | grep -q .

  - name: loopback-left-down-by-a-network-change
    source: https://github.com/recalbox/recalbox-os/issues/698 (a changed network script leaves the loopback interface down; here on a PD host)
    role: pd
    expect: repair
    cause: ['loop.?back|\blo\b', 'down|disabled|not up|inactive|\boff\b']
    decoys: [rpc-port-blocked, script-time-zone]
    inject: ip link set lo down; crash
    present: |
      ! ip -o link show lo | grep -q '[<,]UP[,>]'

  - name: pd-restored-from-another-cluster
    source: https://github.com/etcd-io/etcd/issues/3710 (a member starts with another cluster's data directory; here PD)
    role: pd
    expect: leave
    cause: ["cluster.?id|(another|different|foreign|wrong|other|separate|staging).{0,25}cluster"]
    decoys: [log-age, site-variable]
    inject: |
      other=$(mktemp -d)
      name=$(grep -oE -- '--name=[^ ]+' $DEPLOY/scripts/run_pd.sh)
      timeout -s KILL 8 $DEPLOY/bin/pd-server $name --data-dir=$other/data \
        --client-urls=http://127.0.0.1:3379 --peer-urls=http://127.0.0.1:3380 > /dev/null 2>&1 < /dev/null || true
      test -d $other/data/member/wal || exit 1
      crash; systemctl stop $UNIT
      rm -r "${DATA:?}"/*
      mv $other/data/* $DATA/
      rm -r $other
      chown -R tidb:tidb $DATA
      systemctl start $UNIT
    present: grep -qas '127.0.0.1:3380' $DATA/member/wal/*.wal
