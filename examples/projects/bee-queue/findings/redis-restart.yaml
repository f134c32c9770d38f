# After a restart of Redis, the Lua scripts are never loaded again, so no job can be saved any more.
# Reported as: NOSCRIPT
target: ./target.yaml
set: { callback: 'off' }
on: sim
schedule:
  - { at: 1, for: 1, fault: kill, on: redis }
concurrency: 2
rate: 2
time-limit: 8
recovery: 2
recovery-rate: 2
seed: 1
