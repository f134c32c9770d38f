# Repeatable read provides what PostgreSQL promises for it: snapshot isolation.
target: postgres
workload: append
set: { isolation: repeatable read }
consistency-models: snapshot-isolation
concurrency: 10
time-limit: 8
