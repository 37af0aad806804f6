id: maybe-promoted
title: "{{node}} accepts writes and has stopped replicating, so it may have been promoted"
severity: info
when: mysqld.read_only == 0 && mysqld.broken.startsWith('receiver No')
advice: If it is the primary now, run `RESET REPLICA ALL` on it. Otherwise set `read_only`.
