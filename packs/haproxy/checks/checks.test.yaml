tests:
  - name: reports an empty backend only once it refuses requests
    samples:
      - at: 0s
        nodes:
          a:
            proxies: |
              admin 1
              empty{proxy="shop"} 1
              parked{proxy="shop",servers="a"} 1
              refused{proxy="shop"} 0
        expect: { not-responding: passing }
      - at: 1m
        expect: { backend-down: passing, left-in-maintenance: passing }
      - at: 2m
        nodes:
          a:
            proxies: |
              admin 1
              empty{proxy="shop"} 1
              parked{proxy="shop",servers="a"} 1
              refused{proxy="shop"} 3
        expect: { backend-down: pending }
      - at: 3m
        expect: { backend-down: failing, left-in-maintenance: failing }
      - at: 4m
        nodes:
          a:
            proxies: |
              admin 1
              empty{proxy="shop"} 0
              parked{proxy="shop",servers="a"} 0
              refused{proxy="shop"} 9
        expect: { backend-down: passing, left-in-maintenance: passing }
  - name: ignores a server that was always down
    samples:
      - at: 0s
        nodes:
          a:
            proxies: |
              ready{proxy="shop"} 2
              failing{proxy="shop"} 1
        expect: { not-responding: passing }
      - at: 1m
        expect: { server-down: passing }
      - at: 2m
        nodes:
          a:
            proxies: |
              ready{proxy="shop"} 1
              failing{proxy="shop"} 1
        expect: { server-down: pending }
      - at: 5m
        expect: { server-down: failing }
  - name: ignores a burst of errors, but not lasting ones
    samples:
      - at: 0s
        nodes:
          a:
            proxies: |
              errors{proxy="shop"} 0
              responses{proxy="shop"} 0
        expect: { not-responding: passing }
      - at: 30s
        nodes:
          a:
            proxies: |
              errors{proxy="shop"} 9
              responses{proxy="shop"} 9
        expect: { server-errors: pending }
      - at: 65s
        nodes:
          a:
            proxies: |
              errors{proxy="shop"} 9
              responses{proxy="shop"} 90
        expect: { server-errors: passing }
      - at: 2m
        nodes:
          a:
            proxies: |
              errors{proxy="shop"} 90
              responses{proxy="shop"} 190
        expect: { server-errors: pending }
      - at: 3m
        nodes:
          a:
            proxies: |
              errors{proxy="shop"} 190
              responses{proxy="shop"} 290
        expect: { server-errors: failing }
  - name: reports limits and a forgotten reload
    samples:
      - at: 0s
        nodes:
          a:
            proxies: |
              queued{proxy="shop"} 20
              used_percent{proxy="shop"} 100
              currconns 5
              maxconn 100
              now 100
              edited 95
              uptime_sec 90
        expect: { requests-queue: pending, connections-full: pending, reload-pending: pending }
      - at: 1h
        expect: { requests-queue: failing, connections-full: failing, reload-pending: failing }
  - name: reports a silent socket and old workers
    samples:
      - at: 0s
        nodes:
          a: { proxies: { $status: 1, $body: refused }, haproxy_processes: 30 }
        expect: { not-responding: pending }
      - at: 15m
        expect: { not-responding: failing, old-workers: failing }
