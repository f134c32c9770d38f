# BRPOP removes a task from Redis before the worker records it as unacknowledged. If a connection reset
# loses that reply, the task never runs.
# Reported as: lost-effect
target: ./target.yaml
on: sim
schedule:
  - { at: 3, for: 1, fault: reset-step, on: worker, step: BRPOP, message: reply }
concurrency: 2
rate: 5
time-limit: 5
recovery: 2
recovery-rate: 1
seed: 1
