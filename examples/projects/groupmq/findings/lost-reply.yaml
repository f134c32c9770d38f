# A connection reset loses the reply that holds a reserved job. That job and the later jobs of its group never run.
# Reported as: lost-effect
target: ./target.yaml
on: sim
schedule:
  - { at: 1, for: 1, fault: reset-step, on: worker, step: EVALSHA, message: reply }
concurrency: 2
rate: 2
time-limit: 2
recovery: 1
recovery-rate: 2
seed: 1
