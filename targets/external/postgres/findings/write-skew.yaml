# PostgreSQL's repeatable read is snapshot isolation, which allows write skew (G2-item):
# https://jepsen.io/analyses/postgresql-12.3
target: postgres
workload: append
set: { isolation: repeatable read }
consistency-models: serializable
concurrency: 10
time-limit: 8
