version: 1
name: reassert-network-settings
title: remove systemd-networkd's drop-ins in /run, and reapply the permanent network configuration
subjects: [tikv]
cures: [link-flapping]
refutedBy: a stable link, or a link that the permanent configuration takes down
effect: the link stays up, and the nodes on the host are reachable again
risk: runtime overrides of systemd-networkd are removed; a copy is kept for the rollback
steps:
  # Without a runtime override, the fault is in the permanent configuration, which a person has to correct.
  - check: test -d /run/systemd/system/systemd-networkd.service.d
  - play: network/reassert.yaml
    describe: remove the runtime overrides of systemd-networkd, and reapply the permanent configuration
    timeout: 3m
    undo: { play: network/put-back.yaml }
