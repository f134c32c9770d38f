# A power failure loses asynchronous commits:
# https://www.postgresql.org/docs/current/wal-async-commit.html
target: postgres
workload: set
set: { synchronousCommit: "off" }
on: netns
nemesis: power
nemesis-interval: 3
time-limit: 9
recovery: 10
