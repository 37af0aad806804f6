id: idle-in-transaction
title: "A transaction was left open on {{node}}: {{session}}"
params: { seconds: 3600 }
when: mysqld.idle != 'none' && int(mysqld.idle.extract(r'(\d+) s$')) > params.seconds
evidence: { session: mysqld.idle }
advice: It keeps the undo log growing, and will block the next schema change. Have its client commit, or end it with `KILL`.
