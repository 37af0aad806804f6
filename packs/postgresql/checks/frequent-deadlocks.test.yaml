tests:
  - name: ignores old and occasional deadlocks
    samples:
      - at: 0s
        nodes:
          a: { pg: { deadlocks: 500 } }
        expect: { frequent-deadlocks: unknown }
      - at: 10m
        nodes:
          a: { pg: { deadlocks: 502 } }
        expect: { frequent-deadlocks: passing }
      - at: 12m
        nodes:
          a: { pg: { deadlocks: 520 } }
        expect: { frequent-deadlocks: failing }
