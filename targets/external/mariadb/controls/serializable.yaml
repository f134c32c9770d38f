# The same load at the serializable level.
target: mariadb
workload: append
set: { isolation: serializable }
consistency-models: serializable
concurrency: 10
time-limit: 8
