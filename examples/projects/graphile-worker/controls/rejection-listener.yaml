# With a listener for unhandled rejections, the process survives the resets, and every job runs.
target: ./target.yaml
set: { ignoreRejections: 'yes' }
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
