# Locks do not guarantee mutual exclusion: a holder's lease expires while its member is paused, another client takes
# the lock, and then the first holder's write arrives. https://jepsen.io/analyses/etcd-3.4.3
target: etcd
workload: set
set: { locks: trusted }
schedule: targets/external/etcd/pauses.yaml
key-count: 16
concurrency: 36
op-timeout: 10
time-limit: 16
# A lock whose holder has gone lasts until its lease expires, and a new leader restarts every lease.
recovery: 10
