tests:
  - name: a host is reported once, and a store's data disk is left to store-has-space
    samples:
      - at: 0s
        nodes:
          first:
            machine: &first { isFirstNode: true, dataDisks: [2e12] }
            hostUsage: &unwell |
              {kind="space",mountpoint="/"} 93
              {kind="size",mountpoint="/"} 5e10
              {kind="inodes",mountpoint="/"} 85
              {kind="readonly",mountpoint="/"} 1
              {kind="memory"} 96
          second:
            machine: { isFirstNode: false, dataDisks: [2e12] }
            hostUsage: *unwell
          elsewhere:
            machine: *first
            hostUsage: |
              {kind="space",mountpoint="/data"} 85
              {kind="size",mountpoint="/data"} 2.001e12
              {kind="inodes",mountpoint="/data"} 1
              {kind="readonly",mountpoint="/data"} 0
              {kind="memory"} 82
      - at: 5m
        expect:
          host-disk-full: &once { first: failing, second: passing, elsewhere: passing }
          host-inodes-low: *once
          host-disk-read-only: *once
          host-memory-high: *once
