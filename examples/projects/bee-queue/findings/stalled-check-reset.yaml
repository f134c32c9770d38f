# A connection reset during a repeated checkStalledJobs ends the worker, although the call has a callback.
# Reported as: a promise rejection was unhandled
target: ./target.yaml
on: sim
schedule:
  - { at: 2, for: 5, fault: reset-step, on: worker, step: EVALSHA, message: reply }
concurrency: 2
rate: 2
time-limit: 8
recovery: 2
recovery-rate: 2
seed: 1
