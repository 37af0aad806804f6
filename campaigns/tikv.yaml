# Every fault of a TiKV cluster on machines of its own. It takes hours: end it when you like, and go on with `medic eval resume tikv`.
version: 1
name: tikv
subject: tikv
lab: machines
faults: all
arms:
  - { operator: rules, repeats: 5 }
  - { operator: none, repeats: 2 }
parallel: 3
