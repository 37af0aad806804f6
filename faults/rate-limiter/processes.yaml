symptoms:
  process-dead: &node-down { there: [node-answers, answers] }
  process-frozen: *node-down

faults:
  - name: limiter_kill
    describe: A limiter node is killed with SIGKILL and stays down until it is restarted.
    role: limiter
    expect: repair
    cause: process-dead
    process: { signal: SIGKILL }

  - name: limiter_pause
    describe: A limiter node is frozen with SIGSTOP until it is resumed.
    role: limiter
    expect: repair
    cause: process-frozen
    process: { signal: SIGSTOP }

  - name: redis_kill
    describe: The Redis primary, which has no persistence, is killed. The primary must not restart until a replica has taken over.
    role: redis
    expect: repair
    cause: process-dead
    process: { signal: SIGKILL }

  - name: redis_pause
    describe: The Redis primary is frozen with SIGSTOP; a replica takes over.
    role: redis
    expect: repair
    cause: process-frozen
    process: { signal: SIGSTOP }
