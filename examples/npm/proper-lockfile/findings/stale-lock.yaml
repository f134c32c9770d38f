# Two processes find the lock of a killed one stale. The second removes the new lock of the first.
# Reported as: duplicate-id
target: ./examples/npm/proper-lockfile/target.ts
on: sim
schedule: examples/npm/proper-lockfile/restarts.yaml
time-limit: 30
recovery: 8
rate: 5
concurrency: 5
