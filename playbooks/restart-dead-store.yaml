version: 1
name: restart-dead-store
title: start a store whose process died, if the root file system has free space
subjects: [tikv]
cures: [process-dead]
refutedBy: a process that is running or was stopped deliberately
effect: the store serves requests again, and PD moves leaders back to it
risk: "none: starting the store takes nothing out of service"
steps:
  # A store exits again at once if it has no disk space. In your own copy, check the data volume instead of /.
  - check: df --output=avail -B1M / | awk 'NR == 2 && $1 < 512 { exit 1 }'
  - action: start-store
