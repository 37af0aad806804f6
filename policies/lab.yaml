# Actions that may run in the lab without approval. Changes apply from the next policy decision.
# Each decision records the hash of this file.
version: 1
environment: lab
# observe: only propose. ask: run what a person approves. playbooks: also run the pre-approved entries below.
autonomy: playbooks
preApproved:
  # Takes nothing out of service. Its precondition allows starting a crashed store, but never one that was stopped on purpose.
  - action: start-store
    agent: on-call-triage
    max: 2 per target per 1h
    # PD itself may be down, so the host's report that the process died is sufficient.
    evenIfUnreadable: true
  # Takes nothing out of service. Sends SIGCONT to a process that the host reports as stopped.
  - action: resume-process
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  # Like start-store, for a PD member that still has its data. PD may be unreadable while the member is down.
  - action: start-pd-member
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  # The lab has no planned maintenance, so PD's scheduling is always restored to its defaults. Elsewhere such a change may
  # be deliberate, so think carefully before pre-approving these actions in another policy.
  - action: cancel-removal
    agent: on-call-triage
    max: 2 per target per 1h
  - action: remove-scheduler
    agent: on-call-triage
    max: 2 per target per 1h
  - action: resume-scheduler
    agent: on-call-triage
    max: 2 per target per 1h
  - action: restore-limit
    agent: on-call-triage
    max: 2 per target per 1h
  - action: restore-add-peer-limit
    agent: on-call-triage
    max: 2 per target per 1h
  - action: restore-remove-peer-limit
    agent: on-call-triage
    max: 2 per target per 1h
  - action: restore-leader-weight
    agent: on-call-triage
    max: 2 per target per 1h
  # Covers only a rule that is measured to block cluster members and that blocks no other address. The rate limit is per
  # rule, so a rule that keeps coming back needs approval. Outside a lab the rule may be deliberate: omit these two entries.
  - action: delete-filter-rule
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  - action: delete-queue
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  # Deletes nothing. Moves a non-data file to another disk on the same host.
  - action: move-file-aside
    agent: on-call-triage
    max: 2 per target per 1h
  # Redis. The precondition allows a start only when it cannot cause data loss.
  - action: start-server
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  - action: fail-over
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  # Nothing in the lab is tuned by hand, so settings that changed at run time are restored.
  - action: restore-setting
    agent: on-call-triage
    max: 2 per target per 1h
  - action: restore-limits
    agent: on-call-triage
    max: 2 per target per 1h
  # Rate limiter nodes are stateless: all of their data is in Redis.
  - action: start-node
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  - action: resume-node
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  - action: clear-cache
    agent: on-call-triage
    max: 2 per target per 1h
  # Restores the systemd unit's previous configuration, and keeps the file that changed it.
  - action: put-back-setting
    agent: on-call-triage
    max: 2 per target per 1h
  # Restores a default of TiKV.
  - { action: enable-compaction, agent: on-call-triage, max: 2 per target per 1h }
  # Bundled playbooks, pinned by hash. A modified playbook needs approval.
  - { action: reassert-network-settings, sha256: 268e04b8862d, agent: on-call-triage, max: 2 per target per 1h }
  - { action: free-disk-space, sha256: e015c16833d8, agent: on-call-triage, max: 2 per target per 1h }
  - { action: restore-schedule-settings, sha256: 0dcc28118b29, agent: on-call-triage, max: 2 per target per 1h }
  - { action: restart-dead-store, sha256: 873a92a1c51f, agent: on-call-triage, max: 2 per target per 1h }
  - { action: resume-replica-repair, sha256: 90c4f0b66970, agent: on-call-triage, max: 2 per target per 1h }
  - { action: restore-compaction, sha256: d866166eb44c, agent: on-call-triage, max: 2 per target per 1h }
