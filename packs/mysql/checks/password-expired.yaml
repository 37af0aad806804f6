id: password-expired
title: "Logins fail on {{node}}, and a password has expired: {{accounts}}"
severity: high
# Only passwords that aged out in the last week count, because most servers have some long-unused account.
when: upkeep.expired != '' && increase(mysqld.aborted_connects, '10m') >= 2
show:
  - failed connections in 10 min: increase(mysqld.aborted_connects, '10m')
evidence: { accounts: upkeep.expired }
advice: Rotate the password of {{accounts}}, or lift the limit with `ALTER USER ... PASSWORD EXPIRE NEVER`. A restart would not help.
