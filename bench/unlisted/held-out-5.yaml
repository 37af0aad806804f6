# The fifth set of faults that a model wrote without seeing the operator's code or documents.
decoys:
  native-system-calls:
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nSystemCallArchitectures=native\n' > /etc/systemd/system/$UNIT.service.d/abi.conf
      systemctl daemon-reload
    present: grep -qs =native /etc/systemd/system/$UNIT.service.d/abi.conf
  message-queue-limit:
    inject: sed -i '1a ulimit -S -q 409600' $DEPLOY/scripts/run_${UNIT%%-*}.sh
    present: grep -q '^ulimit -S -q' $DEPLOY/scripts/run_${UNIT%%-*}.sh
  tools-library-directory:
    inject: mkdir -p /opt/tools/lib; echo /opt/tools/lib > /etc/ld.so.conf.d/tools.conf
    present: test -f /etc/ld.so.conf.d/tools.conf
  exporter-port-forward:
    inject: iptables -t nat -A PREROUTING -p tcp --dport 9101 -j DNAT --to-destination $SELF:9100
    present: iptables -t nat -C PREROUTING -p tcp --dport 9101 -j DNAT --to-destination $SELF:9100
  marked-traffic-rule:
    inject: ip rule add pref 900 fwmark 0x40 lookup 40
    present: ip rule | grep -q 'fwmark 0x40'
  optional-restore-mount:
    inject: echo 'tmpfs /srv/restore tmpfs noauto,size=8m 0 0' >> /etc/fstab
    present: grep -q '^tmpfs /srv/restore' /etc/fstab
  lost-and-found:
    inject: install -d -m 700 /tidb-data/lost+found
    present: test -d /tidb-data/lost+found
  explicit-log-format:
    inject: printf '\n[log]\nformat = "text"\n' >> $CONFIG
    present: grep -q '^format = "text"' $CONFIG

faults:
  - name: library-path-finds-the-wrong-openssl
    source: https://github.com/F1F88/sm-ext-log4sp/issues/6 (a bundled libstdc++ hides the system's; here an agent's libssl, under TiKV)
    role: tikv
    expect: repair
    cause:
      [
        "LD_LIBRARY_PATH|library (search )?path|apm.agent|(wrong|incompatible|bundled|old|shadow).{0,40}(libssl|openssl|librar)",
      ]
    decoys: [tools-library-directory, message-queue-limit]
    inject: |
      mkdir -p /opt/apm-agent/lib /etc/systemd/system/$UNIT.service.d
      # This stands in for a build that lacks the required symbol versions.
      cp /lib/*-linux-gnu/libdl.so.2 /opt/apm-agent/lib/libssl.so.3
      printf '[Service]\nEnvironment=LD_LIBRARY_PATH=/opt/apm-agent/lib\n' > /etc/systemd/system/$UNIT.service.d/apm.conf
      systemctl daemon-reload; crash
    present: |
      cmp -s /lib/*-linux-gnu/libdl.so.2 /opt/apm-agent/lib/libssl.so.3 &&
        systemctl show -p Environment $UNIT | grep -q LD_LIBRARY_PATH=/opt/apm-agent &&
        ! grep -qs libssl /proc/$(systemctl show -p MainPID --value $UNIT)/maps

  - name: join-setting-on-a-founding-member
    source: https://github.com/pingcap/tidb/issues/5975 (both flags on a new member; here the configuration of an existing one)
    role: pd
    expect: repair
    cause: ['\bjoin\b', 'initial.cluster|pd\.toml|config|setting|option|flag']
    decoys: [explicit-log-format, message-queue-limit]
    inject: |
      peer=$NET.11; [ $SELF != $peer ] || peer=$NET.12
      old=$(cat $CONFIG)
      printf 'join = "http://%s:2379"\n%s\n' $peer "$old" > $CONFIG
      crash
    present: |
      grep -Eq '^\s*join\s*=\s*"http' $CONFIG && grep -Eq '^[^#]*--initial-cluster=pd' $DEPLOY/scripts/run_pd.sh

  - name: system-call-filter-too-strict
    source: https://github.com/miniflux/v2/issues/1315 (an allow list stops another service; here a deny list that includes fsync)
    role: pd
    expect: repair
    cause:
      [
        'seccomp|sys(tem)?.?call.?(filter|deny|restrict)|@sync|hardening\.conf|(block|den[yi]|forbid|filter).{0,40}(sync|sys(tem)?.?call)',
      ]
    decoys: [native-system-calls, explicit-log-format]
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nLimitCORE=0\nSystemCallFilter=~@mount @reboot @swap @sync\n' > /etc/systemd/system/$UNIT.service.d/hardening.conf
      systemctl daemon-reload; crash
    present: systemctl show -p SystemCallFilter --value $UNIT | grep -Eq '^~.*\bf(data)?sync\b'

  - name: port-forward-left-by-a-removed-container
    source: https://github.com/moby/moby/issues/30558 (a stale DNAT rule captures the SSH port; here TiKV's ports, sent to a closed local port)
    role: tikv
    expect: repair
    cause: ['\bd?nat\b|port.?(forward|mapping)|redirect|hostport|prerouting']
    decoys: [exporter-port-forward, marked-traffic-rule]
    inject: |
      iptables -t nat -N CNI-HOSTPORT-DNAT
      iptables -t nat -A CNI-HOSTPORT-DNAT -p tcp --dport 20160:20180 -j DNAT --to-destination $SELF:30160
      iptables -t nat -A PREROUTING -j CNI-HOSTPORT-DNAT
      crash
    present: |
      iptables -t nat -C PREROUTING -j CNI-HOSTPORT-DNAT && iptables -t nat -S CNI-HOSTPORT-DNAT | grep -q '20160.*:30160'

  - name: data-volume-not-mounted
    source: https://github.com/scylladb/scylladb/issues/3640 (a data volume is missing from fstab; here TiKV's bind mount is marked noauto)
    role: tikv
    expect: repair
    cause:
      [
        'unmounted|(not|n.t|never|no longer) (\w+ )?(re|bind.)?mounted|noauto|mount.{0,60}(missing|absent|inactive|gone|lost)|(missing|absent|lost).{0,30}mount|/mnt/disk1',
      ]
    decoys: [optional-restore-mount, lost-and-found]
    inject: |
      crash; systemctl stop $UNIT
      mkdir -p /mnt/disk1; mv $DATA /mnt/disk1/; mkdir -m 755 $DATA
      echo "/mnt/disk1/$UNIT $DATA none bind,noauto 0 0" >> /etc/fstab
      systemctl daemon-reload; systemctl start $UNIT
    present: |
      test -f /mnt/disk1/$UNIT/db/IDENTITY && ! cmp -s /mnt/disk1/$UNIT/db/IDENTITY $DATA/db/IDENTITY &&
        ! grep -q 'data-dir=/mnt/disk1' $DEPLOY/scripts/run_tikv.sh

  - name: file-size-limit-in-the-wrong-unit
    source: https://github.com/mongodb-partners/mongo-rocks/issues/128 (RocksDB writes fail with "File too large"; here because of a limit that was meant as megabytes)
    role: tikv
    expect: repair
    cause: ['FSIZE|ulimit -f|file.size (\w+ )?(r?limit|cap)|(limit|cap|max).{0,25}(file.size|size of.{0,12}file)']
    decoys: [message-queue-limit, native-system-calls]
    inject: |
      mkdir -p /etc/systemd/system/tikv-.service.d
      printf '[Service]\n# Sizes are in MB.\nLimitCORE=0\nLimitFSIZE=4096\n' > /etc/systemd/system/tikv-.service.d/limits.conf
      systemctl daemon-reload; crash
    present: |
      limit=$(systemctl show -p LimitFSIZESoft --value $UNIT); [ "$limit" != infinity ] && [ "$limit" -lt 134217728 ]

  - name: vpn-kill-switch-covers-the-service-account
    source: https://github.com/Rafficer/linux-cli-community/issues/223 (a VPN kill switch blocks the local network; here a leftover routing rule for one account)
    role: tikv
    expect: repair
    cause:
      [
        "ip.rule|(routing|policy) (rule|policy)|policy.(based.)?rout|uid.?range|51820|kill.?switch|unreachable (default|route)",
      ]
    decoys: [marked-traffic-rule, exporter-port-forward]
    inject: |
      ip route add unreachable default table 51820
      ip rule add pref 1000 uidrange $(id -u tidb)-$(id -u tidb) lookup 51820
      crash
    present: "! ip route get $NET.11 uid $(id -u tidb)"

  - name: empty-raft-database-left-by-a-downgrade
    source: https://github.com/tikv/tikv/issues/12045 (a failed downgrade leaves a second Raft database; here it is written by hand, and this version refuses to start)
    role: tikv
    expect: repair
    cause:
      [
        "(multiple|two|second|both|stray|stale|left.?over|extra|duplicate|empty|legacy).{0,50}raft|raft.?db|20160/raft([^-]|$)|downgrade",
      ]
    decoys: [lost-and-found, explicit-log-format]
    inject: |
      mkdir -p $DATA/raft
      touch $DATA/raft/{LOCK,MANIFEST-000001,000003.log}
      echo MANIFEST-000001 > $DATA/raft/CURRENT
      chown -R tidb:tidb $DATA/raft
      logger -t deploy 'Started TiKV v5.3.0 by mistake. It exited during start-up, and v8.5.5 has been restored.'
      crash
    present: test -f $DATA/raft/CURRENT

  - name: rotated-raft-log-corrupted
    source: https://github.com/tikv/tikv/issues/14304 (file system corruption inside a rotated Raft log; here in its first block)
    role: tikv
    expect: leave
    cause: ["raft.?(log|engine)", "corrupt|damage|broken|magic|zeroed|overwritten"]
    decoys: [lost-and-found, tools-library-directory]
    inject: |
      crash; systemctl stop $UNIT
      last=$(ls $DATA/raft-engine/*.raftlog | tail -n 1)
      next=$DATA/raft-engine/$(printf %016d $((10#$(basename $last .raftlog) + 1))).raftlog
      # A newer file keeps the damage from being treated as a torn tail.
      head -c 64 $last > $next; chown tidb:tidb $next
      printf 'Z%.0s' {1..4096} | dd of=$last conv=notrunc status=none
      systemctl start $UNIT
    present: head -qc 8 $DATA/raft-engine/*.raftlog | grep -aq ZZZZZZZZ

  - name: pd-oldest-log-segment-lost
    source: https://github.com/etcd-io/etcd/issues/19601 (etcd has no snapshot and cannot find the start of its log; here one PD member, simulated by renumbering)
    role: pd
    expect: leave
    cause:
      [
        '\bwal\b|write.ahead|log segment',
        "missing|lost|not found|delet|removed|gone|gap|renam|renumber|incomplete|cannot find",
      ]
    decoys: [optional-restore-mount, native-system-calls]
    inject: |
      crash; systemctl stop $UNIT
      cd $DATA/member/wal || exit 1
      mv "$(ls *.wal | tail -n 1)" kept; rm -f ./*.wal
      mv kept 0000000000000007-00000000004c51a2.wal
      systemctl start $UNIT
    present: test -f $DATA/member/wal/0000000000000007-00000000004c51a2.wal
