# The same load without a partition.
target: redis-cluster
workload: set
key-count: 6
rate: 300
time-limit: 6
