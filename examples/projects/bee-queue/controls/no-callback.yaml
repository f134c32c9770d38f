# Without a callback, the same error becomes an event, and the worker goes on.
target: ./target.yaml
set: { callback: 'off' }
on: sim
schedule:
  - { at: 2, for: 5, fault: reset-step, on: worker, step: EVALSHA, message: reply }
concurrency: 2
rate: 2
time-limit: 8
recovery: 2
recovery-rate: 2
seed: 1
