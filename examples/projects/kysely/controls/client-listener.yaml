# With an error listener on each client of the pool, the process survives the resets.
target: ./target.yaml
set: { clientListener: 'on' }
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
