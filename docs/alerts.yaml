# Prometheus alerting rules for Medic itself, which cannot report its own outage.
# Route these alerts to people, not to Medic's intake.
groups:
  - name: medic
    rules:
      - alert: MedicSeesNothing
        expr: min by (subject) (medic_last_observation_age_seconds) > 60
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Medic has not looked at {{ $labels.subject }} for a minute.
          description: Its patrol is stuck, or its worker is. `./medic doctor` says what answers.
      - alert: MedicIsBlind
        expr: medic_check_unknown{check=~"store-up|pd-quorum|regions-have-leader|regions-no-down-peer"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Medic cannot judge {{ $labels.check }} of {{ $labels.subject }}.
          description: PD, or the metrics of its leader, cannot be read from where Medic runs. `./medic doctor` says what answers.
      - alert: MedicMachineTooBusy
        expr: medic_machine_too_busy == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The machine of Medic on {{ $labels.instance }} is too busy to judge what may only be late.
          description: Silent ports and late answers file no ticket meanwhile. Give Medic processors of its own, or end other work there.
      - alert: MedicGone
        expr: absent(medic_last_observation_age_seconds)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Nobody scrapes a Medic.
          description: It does not run, has not taken its first sample, or its metrics cannot be reached.
      - alert: MedicWaitsForPeople
        expr: sum(medic_tickets{phase=~"escalated|awaiting-approval"}) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: Tickets of Medic have waited for a person for half an hour.
