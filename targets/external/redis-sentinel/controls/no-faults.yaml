# The same load without a partition.
target: redis-sentinel
workload: set
time-limit: 10
rate: 300
