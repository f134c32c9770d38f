# A writer that continues after a short write gets ENOSPC, and keeps the old file.
target: ./examples/npm/write-file-atomic/target.ts
on: sim
set: { writer: durable }
nemesis: disk-full
nemesis-interval: 2
time-limit: 8
recovery: 3
rate: 50
op-timeout: 1
