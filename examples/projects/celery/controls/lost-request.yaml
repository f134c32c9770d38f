# The reset loses the BRPOP request instead of its reply, so the task stays in the queue, and runs.
target: ./target.yaml
on: sim
schedule:
  - { at: 3, for: 1, fault: reset-step, on: worker, step: BRPOP, message: request }
concurrency: 2
rate: 5
time-limit: 5
recovery: 2
recovery-rate: 1
seed: 1
