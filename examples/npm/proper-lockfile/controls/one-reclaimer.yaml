# If only one process may take over a stale lock, the same kills cause no duplicates.
target: ./examples/npm/proper-lockfile/target.ts
on: sim
set: { reclaim: first }
schedule: examples/npm/proper-lockfile/restarts.yaml
time-limit: 30
recovery: 8
rate: 5
concurrency: 5
