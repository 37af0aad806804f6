tests:
  - name: fails only while the refusals go on
    samples:
      - at: 0s
        nodes:
          a: { pg: {}, logins: { count: 9, last: "1 FATAL:  password authentication failed" } }
        expect: { client-logins-fail: unknown }
      - at: 1m
        nodes:
          a: { pg: {}, logins: { count: 9, last: "2 FATAL:  password authentication failed" } }
        expect: { client-logins-fail: pending }
      - at: 2m
        nodes:
          a: { pg: {}, logins: { count: 9, last: "3 FATAL:  password authentication failed" } }
        expect: { client-logins-fail: pending }
      - at: 3m
        nodes:
          a: { pg: {}, logins: { count: 9, last: "4 FATAL:  password authentication failed" } }
        expect: { client-logins-fail: failing }
      - at: 5m
        nodes:
          a: { pg: {}, logins: { count: 9, last: "4 FATAL:  password authentication failed" } }
        expect: { client-logins-fail: passing }
