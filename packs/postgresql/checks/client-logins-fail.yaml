id: client-logins-fail
title: "{{node}} keeps refusing logins: {{error}}"
for: 2m
sources:
  logins:
    readOnly: true
    format: info
    every: 30s
    command: |
      {{pack.readLog}}
      echo "$log" | awk '/FATAL: .*(authentication failed|pg_hba.conf|not permitted to log in|role .* does not exist)/ { n++; last = $0 }
        END { print "count:" n + 0; print "last:" substr(last, 1, 400) }'
# The last line has a timestamp, so it changes only while the failures go on. Medic's own are left to `login-refused`.
when: up(pg) && logins.count >= 3 && changes(logins.last, '1m') > 0
show:
  - log: logins.last
evidence:
  error: logins.last.extract(r'FATAL:\s+(.*)')
advice: Look for a client with an old password, a role past its VALID UNTIL, or a change to pg_hba.conf.
