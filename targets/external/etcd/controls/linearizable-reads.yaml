# The same pauses, with etcd's default linearizable reads.
target: etcd
workload: register
nemesis: pause
nemesis-targets: one
nemesis-interval: 3
time-limit: 12
# etcd holds a request that an election has dropped for 7 s, and the client may then wait for another.
recovery: 15
