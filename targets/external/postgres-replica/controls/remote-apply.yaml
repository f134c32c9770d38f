# The same partition, with commits that wait until the standby has applied them.
target: postgres-replica
workload: set
set: { synchronousCommit: remote_apply }
on: netns
schedule: targets/external/postgres-replica/cut-off.yaml
rate: 200
time-limit: 5
recovery: 5
