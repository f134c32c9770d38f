# The reply to the worker's login is late, and the connection is silently dropped before it arrives.
seed: 1
time-limit: 7
rate: 2
schedule: >-
  [{ at: 1, for: 5, fault: hold-step, on: worker, step: login, message: reply, duration: 4s },
  { at: 4, for: 2.5, fault: drop, on: worker }]
