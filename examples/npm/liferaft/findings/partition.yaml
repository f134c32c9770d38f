# A follower does not compare the terms of log entries, so a deposed leader commits an entry that no other node has.
# Reported as: set: .* lost
target: ./examples/npm/liferaft/target.ts
on: sim
nemesis: partition
nemesis-interval: 2
time-limit: 10
recovery: 5
rate: 15
concurrency: 3
op-timeout: 2
