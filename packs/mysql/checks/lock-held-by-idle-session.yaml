id: lock-held-by-idle-session
title: "An idle session on {{node}} holds a row lock: session {{session}} of {{who}}"
symptom: [lock-queue, idle-in-transaction]
sources:
  row_blocker:
    readOnly: true
    command: |
      sql="select id, user from information_schema.processlist join information_schema.innodb_trx on id = trx_mysql_thread_id
        where command = 'Sleep' and time > 10 and trx_id in (select /*M! blocking_trx_id from information_schema.innodb_lock_waits */
        /*!80000 blocking_engine_transaction_id from performance_schema.data_lock_waits */) order by time desc, id limit 1"
      {{pack.ask}}
when: row_blocker.matches(r'\n\d+\t')
evidence:
  session: row_blocker.extract(r'\n(\d+)\t')
  who: row_blocker.extract(r'\n\d+\t(.*)')
advice: Find out why {{who}} left its transaction open.
repair:
  title: end the idle session that holds the lock
  risk: its uncommitted work is rolled back, and its client gets an error
  parameters:
    session: { from: session, type: integer, min: 1 }
  steps:
    - describe: end session {{session}} on {{target}}
      run: sudo -n bash -c "{{pack.client}} -e 'kill {{session}}'"
      stops: false
      undo: { needless: no committed data changes and the client can try again }
