# By default, the server allows ten in-flight updates per workflow. With many workers, the dispatcher and budget
# workflows need more.
history.maxInFlightUpdates:
  - value: 100
    constraints: {}
