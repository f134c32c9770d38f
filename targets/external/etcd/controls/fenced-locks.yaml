# The same pauses, with each write conditional on still holding the lock.
target: etcd
workload: set
set: { locks: fenced }
schedule: targets/external/etcd/pauses.yaml
key-count: 16
concurrency: 36
op-timeout: 10
time-limit: 16
recovery: 3
