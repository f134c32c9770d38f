# The same slow disk, with each transaction waiting for its node to catch up.
target: galera
workload: set
set: { syncWait: 1 }
on: netns
schedule: targets/external/galera/slow-replica.yaml
concurrency: 90
rate: 200
time-limit: 10
