# A connection reset while a job is marked as complete is an unhandled rejection, which ends the process.
# Reported as: exited unexpectedly.*graphile-worker/dist/sql/completeJobs
target: ./target.yaml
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
