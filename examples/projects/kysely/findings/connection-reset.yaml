# A connection reset during a query ends the process, although the pool has an error listener.
# Reported as: an 'error' event on Client had no listener
target: ./target.yaml
workload: counter
on: sim
nemesis: step
nemesis-targets: reset-step
nemesis-option: { step.perRound: 14 }
nemesis-interval: 1
concurrency: 4
rate: 15
time-limit: 3
recovery: 2
recovery-rate: 2
seed: 1
