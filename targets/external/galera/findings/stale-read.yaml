# By default, a node serves reads before it has applied transactions that committed on other nodes. Jepsen saw this
# without faults; a slow disk widens the window. https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2
target: galera
workload: set
set: { syncWait: 0 }
on: netns
schedule: targets/external/galera/slow-replica.yaml
concurrency: 9
rate: 100
time-limit: 10
