# The other scheduling faults are in chaos/tikv/pd-faults.ts.
symptoms:
  scheduling-stopped: { anywhere: [orders-as-shipped] }
  store-offline: { there: [store-up], anywhere: [orders-as-shipped] }
  foreign-scheduler: { anywhere: [leaders-spread, orders-as-shipped] }

faults:
  - name: scheduling_halted
    describe: All PD scheduling is halted, as during data recovery, and not resumed.
    role: pd
    target: halt-scheduling
    expect: repair
    cause: scheduling-stopped/cluster
    runsOn: lab
    needsMachines: true # The repair is a playbook that runs on a PD member's host.
    inject: pd POST /config/schedule '{"halt-scheduling":"true"}'
    present: pd GET /config/schedule | grep -oE '"halt-scheduling":\s*"?true"?'
    heal: pd POST /config/schedule '{"halt-scheduling":"false"}'
