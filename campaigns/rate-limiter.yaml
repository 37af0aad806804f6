# Every fault of the rate limiter, on a real Redis. It takes about 50 minutes on two cores: end it when you like, and go on with `medic eval resume rate-limiter`.
version: 1
name: rate-limiter
subject: rate-limiter
faults: all
arms:
  - { operator: rules, repeats: 5 }
  - { operator: none, repeats: 2 }
parallel: 3
