# A smoke test with a few faults in the local lab. This takes about eight minutes on two cores.
version: 1
name: smoke
subject: tikv
faults: [node_kill, process_pause, scheduler_paused, crash_loop]
arms:
  - { operator: rules, repeats: 1 }
  - { operator: none, repeats: 1 }
parallel: 2
