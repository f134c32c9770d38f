# After the same fault, the prerelease 1.1.1-next.2 unblocks the group, and every job runs.
target: ./target.yaml
set: { package: groupmq-next }
on: sim
schedule:
  - { at: 1, for: 1, fault: reset-step, on: worker, step: EVALSHA, message: reply }
concurrency: 2
rate: 2
time-limit: 2
recovery: 1
recovery-rate: 2
seed: 1
