# With an adapter that syncs the file and its directory, the same power failures lose nothing.
target: ./examples/npm/lowdb/target.ts
on: sim
set: { writer: durable }
nemesis: power
nemesis-interval: 2
time-limit: 8
recovery: 3
rate: 50
op-timeout: 1
