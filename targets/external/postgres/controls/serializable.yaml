# The same load at the serializable level, which prevents write skew.
target: postgres
workload: append
set: { isolation: serializable }
consistency-models: serializable
concurrency: 10
time-limit: 8
