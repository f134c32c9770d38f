# lowdb never syncs, so a power failure loses acknowledged writes or leaves a file that does not parse.
# Reported as: lost: key|SyntaxError
target: ./examples/npm/lowdb/target.ts
on: sim
nemesis: power
nemesis-interval: 2
time-limit: 8
recovery: 3
rate: 50
op-timeout: 1
