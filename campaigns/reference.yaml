# Nine TiKV faults, three times each, with Claude on the PD and TiKV binaries that TiUP installed.
# It needs root and ANTHROPIC_API_KEY, and takes about two hours. To see the cost first, add --dry-run.
version: 1
name: reference
subject: tikv
lab: machines
profile: real
requireRealPrograms: true
demand: light
faults:
  - node_kill
  - pd_leader_kill
  - process_pause
  - latency
  - latency_high
  - network_partition
  - packet_loss
  - asymmetric_partition
  - leader_concentration
arms:
  - { operator: claude, repeats: 3 }
withoutFault: 0%
# The first seed that orders the trials as three rounds, each with every fault once.
seed: 6402
mostUsd: 30
