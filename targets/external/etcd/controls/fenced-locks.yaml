# The same pauses, with each write conditional on still holding the lock.
target: etcd
workload: set
set: { locks: fenced }
schedule: targets/external/etcd/pauses.yaml
key-count: 16
concurrency: 36
op-timeout: 10
time-limit: 16
# A lock whose holder has gone lasts until its lease expires, and a new leader restarts every lease.
recovery: 10
