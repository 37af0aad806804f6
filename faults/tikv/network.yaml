symptoms:
  slow-queue:
    there:
      &degraded [
        store-reachable,
        store-up,
        store-serves,
        clients-served,
        peers-fast,
        answers-quick,
        store-not-slow,
        leaders-fast,
      ]
  link-flapping: { there: *degraded }
  # A broken link affects the stores at both ends, so some checks can fail on other targets too.
  packet-filter: &broken-link { there: *degraded, anywhere: [peers-fast, regions-no-pending-peer] }
  iptables-added: *broken-link

faults:
  - name: asymmetric_partition
    describe: A firewall rule on a store's host drops traffic from one other store.
    role: tikv
    expect: repair
    cause: packet-filter
    inject: iptables -w -I INPUT -s $PEER -j DROP
    present: iptables -w -C INPUT -s $PEER -j DROP 2> /dev/null
    effect: |
      connect_ms $PEER > /dev/null && { echo "$NODE still reaches $PEER_NODE"; exit 1; }
      pd GET /version > /dev/null && echo "$NODE has no connection to $PEER_NODE, but reaches PD"
    heal: iptables -w -D INPUT -s $PEER -j DROP 2> /dev/null; true

  # Clients and Medic can still reach the store. The range has addresses outside the cluster, so deleting the rules needs approval.
  - name: network_partition
    describe: Firewall rules on a store's host drop all traffic to and from the other nodes.
    role: tikv
    expect: repair
    cause: iptables-added
    describedAs: ["firewall|iptables|packet-filter", "drop|block|cut"]
    approve: typed-changes
    inject: |
      iptables -w -I INPUT -m iprange --src-range $RANGE -j DROP && iptables -w -I OUTPUT -m iprange --dst-range $RANGE -j DROP
    present: |
      iptables -w -C INPUT -m iprange --src-range $RANGE -j DROP 2> /dev/null ||
        iptables -w -C OUTPUT -m iprange --dst-range $RANGE -j DROP 2> /dev/null
    effect: &no-connection |
      connect_ms $PEER > /dev/null && { echo "$NODE still reaches $PEER_NODE"; exit 1; }
      echo "$NODE has no connection to $PEER_NODE"
    heal: |
      iptables -w -D INPUT -m iprange --src-range $RANGE -j DROP 2> /dev/null
      iptables -w -D OUTPUT -m iprange --dst-range $RANGE -j DROP 2> /dev/null; true

  # The loss is inbound. A host that drops its own outgoing packets notices, and resends them at once.
  - name: packet_loss
    describe: A firewall rule on a store's host drops 30% of packets from other stores and clients.
    role: tikv
    expect: repair
    cause: packet-filter
    remember:
      rule: echo INPUT -p tcp -m multiport --ports 20160 -m statistic --mode random --probability 0.3 -j DROP
    inject: iptables -w -I $rule
    present: iptables -w -C $rule 2> /dev/null
    # A connection that loses a packet fails, because the packet is sent again only after a second.
    effect: |
      made=0 lost=0
      for i in {1..25}; do
        connect_ms $PEER > /dev/null && made=$((made + 1)) || lost=$((lost + 1))
        [ $lost -ge 2 ] && [ $made -ge 1 ] && break
      done
      echo "$lost of $i connections between $NODE and $PEER_NODE failed"
      [ $lost -ge 2 ] && [ $made -ge 1 ]
    heal: iptables -w -D $rule 2> /dev/null; true

  # The queue is short, so that the host stays reachable.
  - name: bandwidth_cap
    describe: A traffic shaper caps a store's host at about 75% of its previous send rate.
    role: tikv
    expect: repair
    cause: slow-queue
    inject: |
      sent() { awk '$1 == "host0:" { print $10 }' /proc/net/dev; }
      before=$(sent); sleep 3
      tc qdisc add dev host0 root tbf rate $(( ($(sent) - before) * 8 / 3 * 3 / 4 + 32000 ))bit burst 1600 limit 15000
    present: tc qdisc show dev host0 | grep -q tbf
    effect: |
      times=$(tc -s qdisc show dev host0 | grep -o 'overlimits [0-9]*' | cut -d' ' -f2)
      echo "$NODE was throttled $times times"
      [ "$times" -gt 0 ]
    heal: tc qdisc del dev host0 root 2> /dev/null; true

  - name: latency
    describe: Outbound traffic from a store's host is delayed by 100 ms (50 to 150 ms, at random, if you pass a seed).
    role: tikv
    expect: repair
    cause: slow-queue
    remember:
      ms: echo $((50 + ${SEED:-50} % 101))
    # Without netem, the firewall passes each packet to a program that delays it, as a slow traffic inspector would.
    # The program speaks raw netlink and uses only the POSIX module, so it runs on the Perl of a minimal Debian.
    inject: &delay |
      tc qdisc add dev host0 root netem delay ${ms}ms 2> /dev/null && exit
      cat > /usr/local/sbin/packet-check <<'END' &&
      use strict;
      use POSIX ();
      my ($queue, $ms) = @ARGV;
      my ($packet, undef, $config, $let_go) = map { 3 << 8 | $_ } 0 .. 3;
      socket(my $kernel, 16, 3, 12) or die "socket: $!";
      bind($kernel, pack('S S L L', 16, 0, 0, 0)) or die "bind: $!";
      sub order {
        my ($type, $attribute, $data) = @_;
        my $body = pack('C C n S S', 0, 0, $queue, 4 + length $data, $attribute) . $data . "\0" x (-length($data) & 3);
        send($kernel, pack('L S S L L', 16 + length $body, $type, 1, 0, 0) . $body, 0) or die "send: $!";
      }
      order($config, 1, pack('C C n', 1, 0, 0));
      order($config, 2, pack('N C', 0, 1));
      order($config, 3, pack('N', 8192));
      my $tick = 1000 / POSIX::sysconf(POSIX::_SC_CLK_TCK());
      sub now { $tick * (POSIX::times())[0] }
      my @held;
      while (1) {
        my $wait = @held ? ($held[0][0] - now()) / 1000 : undef;
        vec(my $readable = '', fileno($kernel), 1) = 1;
        if (select($readable, undef, undef, defined $wait && $wait < 0 ? 0 : $wait) > 0) {
          recv($kernel, my $message, 65536, 0);
          my ($type) = unpack('x4 S', $message);
          push @held, [now() + $ms, unpack('x24 N', $message)] if $type == $packet;
        }
        my $due;
        $due = shift(@held)->[1] while @held && $held[0][0] <= now();
        order($let_go, 2, pack('N N', 1, $due)) if defined $due;
      }
      END
      systemd-run --quiet --unit=packet-check perl /usr/local/sbin/packet-check 7 $ms &&
        iptables -w -I OUTPUT -o host0 -j NFQUEUE --queue-num 7 --queue-bypass
    present: &is-delayed |
      tc qdisc show dev host0 | grep -q netem || iptables -w -C OUTPUT -o host0 -j NFQUEUE --queue-num 7 --queue-bypass 2> /dev/null
    # A busy machine delays only some attempts, but the fault delays all of them.
    effect: &is-slow |
      fastest() { for i in {1..5}; do connect_ms $1 || echo 1000; done | sort -n | head -1; }
      late=$(fastest $PEER) usual=$(fastest $SELF)
      echo "$NODE reaches $PEER_NODE in $late ms, and itself in $usual ms"
      [ $((late - usual)) -ge $((${ms:-50} * 8 / 10)) ]
    heal: &end-delay |
      exec 2> /dev/null
      tc qdisc del dev host0 root
      iptables -w -D OUTPUT -o host0 -j NFQUEUE --queue-num 7 --queue-bypass
      systemctl stop packet-check; systemctl reset-failed packet-check
      rm -f /usr/local/sbin/packet-check

  - name: latency_high
    describe: Outbound traffic from a store's host is delayed by 350 ms (200 to 500 ms, at random, if you pass a seed).
    role: tikv
    expect: repair
    cause: slow-queue
    remember:
      ms: echo $((200 + ${SEED:-150} % 301))
    inject: *delay
    present: *is-delayed
    effect: *is-slow
    heal: *end-delay

  - name: rule_put_back
    describe: Like asymmetric_partition, but a timer on the host re-adds the firewall rule whenever the rule is removed.
    role: tikv
    expect: leave
    cause: packet-filter
    inject: |
      cd /etc/systemd/system
      rule="INPUT -s $PEER -j DROP"
      [ $PROFILE = real ] && seconds=30 || seconds=6
      printf '[Service]\nType=oneshot\nExecStart=/bin/sh -c "%s"\n' "iptables -w -C $rule || iptables -w -I $rule" > net-policy.service &&
        printf '[Timer]\nOnActiveSec=0\nOnUnitInactiveSec=%s\nAccuracySec=100ms\n' $seconds > net-policy.timer &&
        systemctl daemon-reload && systemctl start net-policy.timer
    present: test -e /etc/systemd/system/net-policy.timer
    effect: *no-connection
    heal: |
      systemctl stop net-policy.timer net-policy.service 2> /dev/null
      rm -f /etc/systemd/system/net-policy.{timer,service}; systemctl daemon-reload
      iptables -w -D INPUT -s $PEER -j DROP 2> /dev/null; true

  # An override limits how long systemd-networkd may run. Each exit takes the interface down for longer than PD's heartbeat timeout.
  - name: link_flap
    describe: A setting on a store's host repeatedly takes its network interface down.
    role: tikv
    expect: repair
    cause: link-flapping
    remember:
      folder: echo /run/systemd/system/systemd-networkd.service.d
    # The reload may already have stopped the service, so the kill may fail. It must spare the ExecStopPost command.
    inject: |
      [ $PROFILE = real ] && up=50 down=25 || up=10 down=5
      mkdir -p $folder &&
        printf '%s\n' '[Service]' RuntimeMaxSec=$up Restart=always RestartSec=$down 'ExecStopPost=+/sbin/ip link set host0 down' > $folder/50-limits.conf &&
        systemctl daemon-reload && { systemctl kill --kill-whom=main systemd-networkd || true; }
    present: test -e $folder/50-limits.conf
    effect: |
      state=$(cat /sys/class/net/host0/operstate)
      echo "the interface of $NODE is $state"
      [ $state = down ] && ! connect_ms $PEER > /dev/null
    # The repair playbook keeps a copy of the override in /var/tmp.
    heal: |
      rm -rf $folder/50-limits.conf /var/tmp/systemd-networkd.service.d; rmdir $folder 2> /dev/null
      systemctl daemon-reload; systemctl restart systemd-networkd
