# What may run in the lab without a person. In force from the next policy decision on; each names the hash of this file.
version: 1
environment: lab
# observe: proposals only · ask: what a person approved · playbooks: also what stands below
autonomy: playbooks
preApproved:
  # Takes nothing away: it starts a store whose process died, never one that somebody stopped (the action's precondition).
  - action: start-store
    agent: on-call-triage
    max: 2 per target per 1h
    # PD may be the patient: the host's own word that the process died is enough to start it.
    evenIfUnreadable: true
  # Takes nothing away: SIGCONT to a process that the host shows stopped.
  - action: resume-process
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  # As start-store, for a member of PD whose data is still there. PD is the patient.
  - action: start-pd-member
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  # In the lab nobody maintains anything: whatever was added, paused or strangled is put back as PD ships it. Elsewhere
  # each of these may be somebody's work, so no other policy should name them lightly.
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
  # Covers only a rule that is measured to block members and that keeps no other address out. The rate applies to each rule, so a
  # person is asked about one that keeps coming back. Outside a lab such a rule may be deliberate: leave these two entries out.
  - action: delete-filter-rule
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  - action: delete-queue
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  # Nothing is deleted: what is no data is moved to another disk of the host.
  - action: move-file-aside
    agent: on-call-triage
    max: 2 per target per 1h
  # Redis: only once it costs nobody his data (the action's precondition).
  - action: start-server
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  - action: fail-over
    agent: on-call-triage
    max: 2 per target per 1h
    evenIfUnreadable: true
  # In the lab nobody tunes anything: what was changed while it ran is put back.
  - action: restore-setting
    agent: on-call-triage
    max: 2 per target per 1h
  - action: restore-limits
    agent: on-call-triage
    max: 2 per target per 1h
  # The nodes of the rate limiter keep nothing that Redis does not know.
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
  # The unit is run as before somebody changed it; the file that changed it is kept.
  - action: put-back-setting
    agent: on-call-triage
    max: 2 per target per 1h
  # Playbooks that come with Medic, each as it is now: a changed one is for a person.
  - { action: reassert-network-settings, sha256: 268e04b8862d, agent: on-call-triage, max: 2 per target per 1h }
  - { action: free-disk-space, sha256: e015c16833d8, agent: on-call-triage, max: 2 per target per 1h }
  - { action: restore-schedule-settings, sha256: 0dcc28118b29, agent: on-call-triage, max: 2 per target per 1h }
  - { action: restart-dead-store, sha256: 873a92a1c51f, agent: on-call-triage, max: 2 per target per 1h }
