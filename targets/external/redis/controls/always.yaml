# The same power failures, with an fsync before each reply.
target: redis
workload: set
set: { appendfsync: always }
on: netns
nemesis: power
nemesis-interval: 4
time-limit: 12
recovery: 5
