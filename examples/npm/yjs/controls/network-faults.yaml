# Yjs converges on one order after partitions, packet faults and pauses.
target: ./examples/npm/yjs/target.ts
on: sim
nemesis: partition,packet,pause
nemesis-interval: 3
time-limit: 15
recovery: 5
rate: 20
