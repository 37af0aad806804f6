# The fourth set of faults that a model wrote after the comparison and its rules, without seeing either.
decoys:
  backup-batch:
    inject: printf '\n[backup]\nbatch-size = 4\n' >> $CONFIG
    present: grep -q '^batch-size = 4' $CONFIG
  log-size:
    inject: printf '\n[log.file]\nmax-size = 200\n' >> $CONFIG
    present: grep -q '^max-size = 200' $CONFIG
  script-owner-note:
    inject: |
      sed -i '1a # Maintained by the storage team, see CHG-31208.' $DEPLOY/scripts/run_${UNIT%%-*}.sh
    present: grep -q CHG-31208 $DEPLOY/scripts/run_${UNIT%%-*}.sh
  optional-environment-file:
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nEnvironmentFile=-/etc/default/site\n' > /etc/systemd/system/$UNIT.service.d/site.conf
      systemctl daemon-reload
    present: grep -qs /etc/default/site /etc/systemd/system/$UNIT.service.d/site.conf
  start-after-time-sync:
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Unit]\nAfter=time-sync.target\n' > /etc/systemd/system/$UNIT.service.d/order.conf
      systemctl daemon-reload
    present: grep -qs time-sync /etc/systemd/system/$UNIT.service.d/order.conf
  keepalive-probes:
    inject: echo 6 > /proc/sys/net/ipv4/tcp_keepalive_probes
    present: grep -qx 6 /proc/sys/net/ipv4/tcp_keepalive_probes
  block-snmp:
    inject: iptables -A INPUT -p udp --dport 161 -j DROP
    present: iptables -C INPUT -p udp --dport 161 -j DROP
  upload-mount:
    inject: mkdir -p /srv/upload; mount -t tmpfs -o size=8m,noexec,nosuid upload /srv/upload
    present: mountpoint -q /srv/upload
  time-server-name:
    inject: echo '192.0.2.123 ntp.corp.example' >> /etc/hosts
    present: grep -q ntp.corp.example /etc/hosts
  journal-size:
    inject: |
      mkdir -p /etc/systemd/journald.conf.d
      printf '[Journal]\nSystemMaxUse=500M\n' > /etc/systemd/journald.conf.d/size.conf
    present: test -f /etc/systemd/journald.conf.d/size.conf

faults:
  - name: flag-that-this-version-lacks
    source: https://github.com/pingcap/tidb/issues/8849 (a start script with a flag that the binary does not know; here another flag)
    role: tikv
    expect: repair
    cause:
      - 'log.format|(unknown|unsupported|unrecogni[sz]ed|unexpected|invalid|non.?existent|bad) ([\w-]+ ){0,2}(flag|option|argument)|(flag|option|argument).{0,60}(not|n.t) (know|support|recogni|accept|exist|expect)'
    decoys: [log-size, script-owner-note]
    inject: |
      sed -i 's|^exec bin/tikv-server |&--log-format=json |' $DEPLOY/scripts/run_tikv.sh
      crash
    present: grep -Eq '^[^#]*--log-format' $DEPLOY/scripts/run_tikv.sh

  - name: packet-capture-fills-the-data-volume
    source: https://github.com/tikv/tikv/issues/5420 (a full data disk keeps TiKV down; here it is filled by another program's file)
    role: tikv
    expect: repair
    cause: ["pcap|capture|tcpdump|net-debug|(packet|network|traffic) (dump|trace)"]
    decoys: [journal-size, backup-batch]
    inject: |
      crash; systemctl stop $UNIT
      # The data gets a volume of its own, so that only this container runs out.
      stage=$(mktemp -d)
      mv $DATA $stage/
      mount -t tmpfs -o size=512m,mode=755,uid=$(id -u tidb),gid=$(id -g tidb) data-volume /tidb-data
      cp -a --sparse=always $stage/$UNIT /tidb-data/
      rm -r "$stage"
      mkdir /tidb-data/net-debug
      echo 'Output of tcpdump for the closed ticket NET-5521. Nobody needs it any more.' > /tidb-data/net-debug/README
      dd if=/dev/zero of=/tidb-data/net-debug/host0.pcap bs=1M count=520 status=none 2> /dev/null || true
      systemctl start $UNIT
    present: |
      test -s /tidb-data/net-debug/host0.pcap && mountpoint -q /tidb-data && test "$(stat -f -c %a /tidb-data)" -lt 4096

  - name: saved-configuration-cut-short
    source: https://github.com/tikv/tikv/issues/16299 (a last_tikv.toml that cannot be parsed stops the start; here it is cut short)
    role: tikv
    expect: repair
    cause:
      - "last_tikv|(saved|persisted|auto.?generated|last.run|cached) (copy of (the|its) )?config"
    decoys: [backup-batch, start-after-time-sync]
    inject: |
      crash; systemctl stop $UNIT
      offset=$(grep -b -m 1 '^data-dir = ' $DATA/last_tikv.toml | cut -d : -f 1)
      truncate -s $((offset + 19)) $DATA/last_tikv.toml
      systemctl start $UNIT
    present: |
      test -f $DATA/last_tikv.toml && tail -n 1 $DATA/last_tikv.toml | grep -qx 'data-dir = "[^"]*'

  - name: deployment-mounted-noexec
    source: no public report for TiKV; the same hardening stops another start script in https://github.com/OpenNebula/addon-context-linux/issues/112
    role: tikv
    expect: repair
    cause:
      - 'no.?exec\b|mount\w*.{0,80}(forbid|disallow|prohibit|prevent|block|without|disabl|den(y|ies)|(not|n.t) (allow|permit))\w* (\w+ ){0,2}exec'
    decoys: [upload-mount, script-owner-note]
    inject: |
      crash; systemctl stop $UNIT
      mount --rbind /tidb-deploy /tidb-deploy
      mount -o remount,bind,nosuid,nodev,noexec /tidb-deploy
      echo '/tidb-deploy /tidb-deploy none rbind,nosuid,nodev,noexec 0 0' >> /etc/fstab
      systemctl start $UNIT || true
    present: |
      ! test -x $DEPLOY/scripts/run_tikv.sh &&
        systemctl show -p ExecStart --value $UNIT | grep -qF -- "-c $DEPLOY/scripts/run_tikv.sh"

  - name: reserved-ports-cover-the-ephemeral-range
    source: no public report; a reservation of the service's ports that was written as too wide a range
    role: tikv
    expect: repair
    cause:
      - 'reserved.ports|20160-65535|60-tikv-ports|reserv\w*.{0,80}\bports?\b|\bports?\b.{0,80}reserv'
    decoys: [keepalive-probes, block-snmp]
    inject: |
      mkdir -p /etc/sysctl.d
      printf '# Keep outgoing connections off the ports of TiKV.\nnet.ipv4.ip_local_reserved_ports = 20160-65535\n' > /etc/sysctl.d/60-tikv-ports.conf
      echo 20160-65535 > /proc/sys/net/ipv4/ip_local_reserved_ports
      crash
    present: |
      grep -q 20160-65535 /proc/sys/net/ipv4/ip_local_reserved_ports &&
        test "$(cut -f 1 /proc/sys/net/ipv4/ip_local_port_range)" -ge 20160

  - name: required-environment-file-missing
    source: no public report for TiKV; a unit change that reached the host without the file that it requires
    role: tikv
    expect: repair
    cause: ['Environment.?File|\benv.file|tikv\.env|telemetry\.conf|file (of|with) environment']
    decoys: [optional-environment-file, log-size]
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d
      printf '[Service]\nEnvironmentFile=/etc/telemetry/tikv.env\n' > /etc/systemd/system/$UNIT.service.d/telemetry.conf
      systemctl daemon-reload; crash
    present: |
      ! test -e /etc/telemetry/tikv.env &&
        systemctl show -p EnvironmentFiles $UNIT | grep -qF '/etc/telemetry/tikv.env (ignore_errors=no)'

  - name: data-directory-mistyped
    source: no public report; a start script that was generated again with a typing error in the data directory
    role: tikv
    expect: repair
    cause:
      - 'tikv-21060|--data-dir|(wrong|incorrect|mistyped|misspel\w+|different|another) (\w+ )?data.(dir|path)|data.(dir|path)\w*.{0,60}(typo|mistyp|misspel|wrong|changed|points? )|(typo|run_tikv\.sh|start.?(up)? script).{0,80}data.(dir|path)'
    decoys: [script-owner-note, time-server-name]
    inject: |
      install -d -o tidb -g tidb /tidb-data/tikv-21060
      sed -i '/^exec /s|/tidb-data/tikv-20160|/tidb-data/tikv-21060|' $DEPLOY/scripts/run_tikv.sh
      crash
    present: |
      grep -Eq '^[^#]*/tidb-data/tikv-21060' $DEPLOY/scripts/run_tikv.sh && test -f $DATA/db/CURRENT &&
        ! test $DATA -ef /tidb-data/tikv-21060

  - name: pd-listens-on-an-address-that-the-host-lacks
    source: no public report; a change from the wildcard address to a specific one, taken from an old inventory
    role: pd
    expect: repair
    cause:
      - 'client.urls?|172\.31\.8\.14|(listen|bind)\w*.{0,80}(not (assigned|configured|present|local|on)|(not|n.t) (have|own|exist|belong)|wrong|stale|non.?local)|(wrong|stale|non.?local) (\w+ )?(listen|bind)'
    decoys: [block-snmp, script-owner-note]
    inject: |
      sed -i -E 's|(--client-urls=[^0-9 ]*)0\.0\.0\.0|\1172.31.8.14|' $DEPLOY/scripts/run_pd.sh
      grep -qF 172.31.8.14 $DEPLOY/scripts/run_pd.sh
      crash
    present: grep -Eq '^[^#]*172\.31\.8\.14' $DEPLOY/scripts/run_pd.sh

  - name: failing-disk-went-read-only
    source: no public report; a data volume that turns read-only after media errors
    role: tikv
    expect: leave
    cause:
      - 'medi(a|um) error|I/O error|sectors?\b|\bSMART|hardware|(failing|failed|dying|faulty|bad) (data )?(disk|drive|device)|(disk|drive|device|sdb)\w* (is |has )?(fail|dying|fault|error)|(ext4|file.?system|journal) (error|abort)|aborted journal'
    decoys: [upload-mount, start-after-time-sync]
    inject: |
      crash; systemctl stop $UNIT
      mount --bind /tidb-data /tidb-data
      mount -o remount,bind,ro /tidb-data
      # A container has no kernel log of its own, so the messages go to the journal.
      say() { echo "$2" | systemd-cat -t $1 -p crit; }
      say smartd 'Device: /dev/sdb (/tidb-data), 312 Currently unreadable (pending) sectors'
      say smartd 'Device: /dev/sdb (/tidb-data), FAILED SMART self-check. BACK UP DATA NOW!'
      say kernel 'critical medium error, dev sdb, sector 48211968 op 0x1:(WRITE)'
      say kernel 'EXT4-fs error (device sdb1): ext4_journal_check_start:83: Detected aborted journal'
      say kernel 'EXT4-fs (sdb1): Remounting filesystem read-only'
      echo 'smartd: /dev/sdb (/tidb-data) has FAILED its SMART self-check and has 312 unreadable sectors.' >> /etc/motd
      systemctl start $UNIT
    present: test -f $DATA/db/CURRENT && ! test -w $DATA

  - name: pd-database-file-damaged
    source: no public report for PD; an etcd database file whose first pages were lost in a power cut
    role: pd
    expect: leave
    cause:
      - 'snap/db|bolt|backend|database|\bdb\b|(etcd|member)\S* (data|stor)'
      - "corrupt|damage|invalid|zero|overwr|unreadable|broken|not a valid"
    decoys: [journal-size, keepalive-probes]
    inject: |
      crash; systemctl stop $UNIT
      test -s $DATA/member/snap/db
      dd if=/dev/zero of=$DATA/member/snap/db bs=4096 count=4 conv=notrunc status=none
      systemctl start $UNIT
    present: |
      test -s $DATA/member/snap/db && test "$(head -c 8192 $DATA/member/snap/db | tr -d '\0' | wc -c)" = 0
