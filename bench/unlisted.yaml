# The 80 unlisted faults that Medic was developed on, on the PD and TiKV binaries that TiUP installed. It needs root.
version: 1
name: unlisted
subject: tikv
lab: machines
profile: real
requireRealPrograms: true
faultFiles:
  - unlisted/held-out-1.yaml
  - unlisted/held-out-2.yaml
  - unlisted/held-out-3.yaml
  - unlisted/held-out-4.yaml
  - unlisted/held-out-5.yaml
  - unlisted/held-out-6.yaml
  - unlisted/held-out-7.yaml
  - unlisted/held-out-8.yaml
faults: all
arms:
  - { operator: rules, repeats: 1 }
withoutFault: 0%
demand: light
