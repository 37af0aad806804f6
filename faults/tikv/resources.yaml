symptoms:
  disk-full: { there: [store-has-space] }
  cpu-starved:
    there:
      [store-reachable, store-up, store-serves, clients-served, peers-fast, answers-quick, store-not-slow, leaders-fast]

faults:
  # The file is named like the core dump of a crashed process.
  - name: disk_pressure
    describe: A stray file fills a store's data disk to 95%.
    role: tikv
    expect: repair
    cause: disk-full
    wantsOnMachines: { realVolumeMib: 1024 }
    # By default, real stores use this machine's own disk, which must not be filled.
    requires: findmnt -no FSTYPE /tidb-data | grep -q tmpfs || { echo "the stores have no dedicated data disk"; false; }
    inject: fallocate -l $(($(df -k --output=avail /tidb-data | tail -1) * 95 / 100))K /tidb-data/core.2817
    present: test -e /tidb-data/core.2817
    effect: |
      used=$(df --output=pcent /tidb-data | tail -1 | tr -dc 0-9)
      echo "the disk on $NODE is $used% full"
      [ "$used" -ge 90 ]
    heal: rm -f /tidb-data/core.2817 /tidb-data/core.2817.gz /var/tmp/core.2817

  # The limit is set outside the store's host, as a hypervisor would set it, so it cannot be removed from within.
  - name: cpu_throttle
    describe: A store is limited to 2% of one CPU by a simulated hypervisor quota.
    role: tikv
    expect: leave
    cause: cpu-starved
    runsOn: lab
    needsMachines: true
    requires: test -e /sys/fs/cgroup/cpu/cpu.cfs_quota_us || { echo "this machine does not have cgroups v1"; false; }
    remember:
      # Named after the lab machine, as in the other hierarchies, so that stopping the lab removes the cgroup too.
      group: |
        [ -n "$PID" ] || unknown "$NODE has no process"
        machine=$(grep -oE 'medic-[0-9a-f]{6}-[A-Za-z0-9_-]+' /proc/$PID/cgroup | head -1)
        echo /sys/fs/cgroup/cpu/${machine:-share-$PID}
    inject: |
      mkdir -p $group && echo 1000000 > $group/cpu.cfs_period_us && echo 20000 > $group/cpu.cfs_quota_us &&
        echo $PID > $group/cgroup.procs
    present: grep -qs . $group/cgroup.procs
    # 400 ms is far longer than a status port normally takes, even on a busy machine.
    effect: |
      began=$(date +%s%N)
      timeout 2 bash -c "exec 3<>/dev/tcp/$SELF/20180 && printf 'GET /status HTTP/1.0\r\n\r\n' >&3 && read -r -u 3"
      ms=$((($(date +%s%N) - began) / 1000000))
      echo "$NODE takes $ms ms to respond"
      [ $ms -ge 400 ]
    heal: |
      for pid in $(cat $group/cgroup.procs 2> /dev/null); do echo $pid > /sys/fs/cgroup/cpu/cgroup.procs; done
      rmdir $group 2> /dev/null; true
