# The same load without partitions.
target: ./examples/npm/liferaft/target.ts
on: sim
nemesis: none
time-limit: 10
recovery: 5
rate: 15
concurrency: 3
op-timeout: 2
