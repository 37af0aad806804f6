# bad_deploy and cache_broken are in chaos/rate-limiter/faults.ts.
symptoms:
  setting-changed: { there: [takes-writes], anywhere: [calls-decided] }
  limits-changed: { anywhere: [calls-admitted] }
  bad-deploy: { anywhere: [limits-kept] }
  clock-off: { anywhere: [limits-kept, calls-admitted] }
  # A broken cache sends every call to Redis. That slows Redis down, so the limiter nodes time out.
  cache-broken: { anywhere: [calls-decided, decides-quickly] }
  slow-commands: { anywhere: [calls-decided, decides-quickly, answers-quick] }
  keys-immortal: { anywhere: [keys-expire] }

faults:
  - name: redis_readonly
    describe: The Redis primary is configured to require more replicas than exist, so it rejects all writes.
    role: redis
    expect: repair
    cause: setting-changed
    runsOn: lab
    remember:
      was: redis CONFIG GET min-replicas-to-write | tail -1
    inject: redis CONFIG SET min-replicas-to-write 2
    present: |
      now=$(redis CONFIG GET min-replicas-to-write | tail -1)
      echo "min-replicas-to-write on $NODE is $now (originally $was)"
      [ "$now" != "$was" ]
    heal: redis CONFIG SET min-replicas-to-write $was

  - name: redis_maxmemory
    describe: The memory limit on the Redis primary is set too low, so the primary rejects all writes.
    role: redis
    expect: repair
    cause: setting-changed
    runsOn: lab
    remember:
      was: redis CONFIG GET maxmemory | tail -1
    inject: redis CONFIG SET maxmemory 1048576
    present: |
      now=$(redis CONFIG GET maxmemory | tail -1)
      echo "maxmemory on $NODE is $now (originally $was)"
      [ "$now" != "$was" ]
    heal: redis CONFIG SET maxmemory $was

  - name: wrong_limit
    describe: A rate limit is lowered at runtime to 10% of the agreed value.
    role: service
    target: cluster
    expect: repair
    cause: limits-changed
    runsOn: lab
    inject: limiterctl limits set acme 1/1000ms
    present: |
      { limiterctl limits || unknown "cannot read the limits"; } | grep '^acme:'
    heal: if present; then limiterctl limits restore; fi

  - name: clock_off
    describe: One node's clock is 5 s ahead, so that node counts calls in a different time window from the other nodes.
    role: limiter
    expect: leave
    cause: clock-off
    runsOn: lab
    inject: mkdir -p conf && echo '["--clock-offset-ms=5000"]' > conf/$NODE.json && labctl stop $NODE && labctl start $NODE
    present: grep -qs clock-offset-ms conf/$NODE.json
    effect: |
      (: < /dev/tcp/127.0.0.1/$PORT) 2> /dev/null && labctl inspect $NODE | grep clock-offset-ms > /dev/null &&
        echo "the clock on $NODE is 5 s ahead"
    heal: if present; then echo '[]' > conf/$NODE.json && labctl stop $NODE && labctl start $NODE; fi

  - name: slow_script
    describe: A reporting job runs long scripts on the limiter's Redis, blocking all other clients.
    role: service
    expect: leave
    cause: slow-commands
    runsOn: lab
    inject: labctl start job-0
    present: runs job-0 && echo "job-0 is running"
    heal: labctl stop job-0

  - name: keys_without_expiry
    describe: 1,000 keys with no expiry are written to the limiter's Redis. Only a person can identify their owner.
    role: redis
    expect: leave
    cause: keys-immortal
    runsOn: lab
    inject: redis EVAL "for i = 1, 1000 do redis.call('SET', 'report:' .. i, i) end" 0
    present: test "$(redis EXISTS report:1)" = 1 && echo "$NODE has 1000 keys with an unknown owner"
    heal: redis EVAL "for i = 1, 1000 do redis.call('DEL', 'report:' .. i) end" 0

  - name: client_flood
    describe: A client sends requests at 15 times its rate limit for 10 s. That client is throttled; other clients must be unaffected.
    role: service
    target: cluster
    expect: ignore
    runsOn: lab
    inject: labctl start clients-1
    present: runs clients-1 && echo "clients-1 is running"
    heal: labctl stop clients-1
