version: 1
name: restore-schedule-settings
title: resume PD scheduling after it was halted
subjects: [tikv]
cures: [scheduling-stopped]
refutedBy: PD reporting that `halt-scheduling` is off
effect: PD moves leaders and replicas again
risk: scheduling may have been halted on purpose, for example during data recovery
parameters:
  # The client address of the PD leader.
  pd: { from: address }
steps:
  - check: curl -sSf http://{{pd}}/pd/api/v1/config/schedule | grep -q 'halt-scheduling.*true'
  - run: curl -sSf -X POST -d '{"halt-scheduling":"false"}' http://{{pd}}/pd/api/v1/config/schedule
    describe: set halt-scheduling to false
    undo: { run: 'curl -sSf -X POST -d ''{"halt-scheduling":"true"}'' http://{{pd}}/pd/api/v1/config/schedule' }
