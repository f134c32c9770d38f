# Redis stalls for longer than the deadline, so later requests reuse the connections of cancelled ones.
seed: 1
time-limit: 12
rate: 20
schedule: >-
  [{ at: 1, for: 3, fault: pause, on: db },
  { at: 4.5, for: 3, fault: pause, on: db },
  { at: 8, for: 3, fault: pause, on: db }]
recovery-rate: 3
recovery: 4
