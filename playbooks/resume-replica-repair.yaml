version: 1
name: resume-replica-repair
title: resume PD's replica repair
subjects: [tikv]
cures: [replica-repair-paused]
refutedBy: PD reporting that neither the rule checker nor the replica checker is paused
effect: PD replaces lost replicas again
risk: the pause may be part of planned maintenance, during which PD would then move replicas
parameters:
  # The client address of the PD leader.
  pd: { from: address }
steps:
  - run: curl -sSf -X POST -d '{"delay":0}' http://{{pd}}/pd/api/v1/checker/rule
    describe: resume the rule checker
    undo: { needless: a pause expires by itself and can be set again }
  - run: curl -sSf -X POST -d '{"delay":0}' http://{{pd}}/pd/api/v1/checker/replica
    describe: resume the replica checker
    undo: { needless: a pause expires by itself and can be set again }
