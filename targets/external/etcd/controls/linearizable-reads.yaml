# The same pauses, with etcd's default linearizable reads.
target: etcd
workload: register
schedule: targets/external/etcd/brief-pauses.yaml
time-limit: 12
# etcd holds a request that an election has dropped for 7 s, and the client may then wait for another.
recovery: 15
