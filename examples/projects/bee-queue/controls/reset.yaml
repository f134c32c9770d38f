# If the connections break but Redis keeps its scripts, the queue recovers.
target: ./target.yaml
set: { callback: 'off' }
on: sim
schedule:
  - { at: 1, for: 1, fault: reset, on: redis }
concurrency: 2
rate: 2
time-limit: 8
recovery: 2
recovery-rate: 2
seed: 1
