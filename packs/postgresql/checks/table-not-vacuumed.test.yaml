tests:
  - name: gives autovacuum time, unless it is off
    samples:
      - at: 0s
        nodes:
          a: { dead_rows: off 18000 dead rows }
        expect: { table-not-vacuumed: failing }
      - at: 2m
        nodes:
          a: { dead_rows: "" }
        expect: { table-not-vacuumed: passing }
      - at: 7h
        nodes:
          a: { dead_rows: on 18000 dead rows }
        expect: { table-not-vacuumed: passing }
      - at: 14h
        nodes:
          a: { dead_rows: on 19000 dead rows }
        expect: { table-not-vacuumed: failing }
