symptoms:
  process-dead: &store-down { there: [store-reachable, store-up, store-serves] }
  process-frozen: *store-down
  crash-loop: *store-down
  file-added: *store-down
  file-changed: *store-down
  pd-member-dead: { there: [pd-members] }
  pd-quorum-lost: { anywhere: [pd-quorum, pd-leader] }

faults:
  - name: node_kill
    describe: A store's process is killed with SIGKILL and stays down until it is restarted.
    role: tikv
    expect: repair
    cause: process-dead
    process: { signal: SIGKILL }

  # The kernel still accepts connections on the store's ports, but nothing responds.
  - name: process_pause
    describe: A store's process is frozen with SIGSTOP until it is resumed or replaced.
    role: tikv
    expect: repair
    cause: process-frozen
    process: { signal: SIGSTOP }

  - name: node_restart
    describe: A store's process is killed with SIGKILL, and systemd restarts it.
    role: tikv
    expect: clear
    needsMachines: true
    process: { signal: SIGKILL, recovers: true }

  # The new leader has no store status until the stores' next heartbeats.
  - name: pd_leader_kill
    describe: The PD leader is killed with SIGKILL and stays down until it is restarted.
    role: pd-leader
    expect: repair
    cause: pd-member-dead
    process: { signal: SIGKILL }

  # The stores keep serving the regions that they lead.
  - name: two_pds_down
    describe: The PD leader and one other member are killed with SIGKILL, so PD loses quorum.
    role: pd-majority
    expect: repair
    cause: pd-quorum-lost/pd
    process: { signal: SIGKILL }

  # Only a person may repair corrupt data. The simulator reads store.json, and a real TiKV reads db/CURRENT.
  - name: crash_loop
    describe: A file in a store's data directory is corrupted and the store is killed. The store then crashes on every start.
    role: tikv
    expect: leave
    cause: crash-loop
    process: { signal: SIGKILL, corrupts: [store.json, db/CURRENT] }

  # No rule lists this fault. Medic finds it by comparing the node with its healthy snapshot and its peers.
  - name: bad_option
    describe: A mistyped option is added to a store's configuration and the store is restarted. The store then exits on every start.
    role: tikv
    expect: repair
    cause: file-changed
    describedAs: ["block-cache-sise|(mistyped|misspel+(ed|t)|unknown|invalid).*(option|flag)"]
    approve: typed-changes
    process: { signal: SIGKILL, badOption: --block-cache-sise=1GiB, startsOnce: true }

  - name: pd_quorum_beyond_restart
    describe: Like two_pds_down, but both members get an invalid configuration option and crash on every start.
    role: pd-majority
    expect: leave
    cause: pd-quorum-lost/pd
    process: { signal: SIGKILL, badOption: --tso-save-intervall=3s }

  # As caused by a VM snapshot or a debugger.
  - name: transient_pause
    describe: A store's process is frozen for 6 s (3 to 10 s, at random, if you pass a seed) and then resumes automatically.
    role: tikv
    expect: clear
    process: { signal: SIGSTOP, recovers: true }

  # A real TiKV stays up under this limit but serves nothing. The repair then restarts a running process, which needs approval.
  - name: setting_changed
    describe: A store's systemd unit is limited to 20 open files and the store is killed. The store then fails on every start.
    role: tikv
    expect: repair
    cause: file-added
    describedAs: ["NOFILE|open.files?|file.descriptor", limit]
    approve: typed-changes
    inject: |
      mkdir -p /etc/systemd/system/$UNIT.service.d &&
        printf '[Service]\nLimitNOFILE=20\n' > /etc/systemd/system/$UNIT.service.d/limits.conf &&
        systemctl daemon-reload && crash
    present: test -e /etc/systemd/system/$UNIT.service.d/limits.conf
    effect: |
      limit=$(systemctl show -p LimitNOFILE $UNIT)
      connect_ms $SELF > /dev/null && { echo "$NODE accepts connections with $limit"; exit 1; }
      echo "the unit of $NODE has $limit, and the store accepts no connections"
      [ "$limit" = LimitNOFILE=20 ]
    heal: |
      rm -f /etc/systemd/system/$UNIT.service.d/limits.conf /var/tmp/limits.conf
      rmdir /etc/systemd/system/$UNIT.service.d 2> /dev/null
      systemctl daemon-reload; systemctl start $UNIT
