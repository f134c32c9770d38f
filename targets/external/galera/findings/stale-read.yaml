# By default, a node serves reads before it has applied transactions that committed on other nodes. Jepsen saw this
# without faults; a slow disk widens the window. https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2
target: galera
workload: set
set: { syncWait: 0 }
on: netns
schedule: targets/external/galera/slow-replica.yaml
# A client that writes to the slow node has to wait, so others must be free to read from it.
concurrency: 90
rate: 200
time-limit: 10
