# A hot standby serves stale reads:
# https://www.postgresql.org/docs/15/hot-standby.html#HOT-STANDBY-USERS
target: postgres-replica
workload: set
set: { synchronousCommit: local }
on: netns
schedule: targets/external/postgres-replica/cut-off.yaml
rate: 200
time-limit: 5
recovery: 5
