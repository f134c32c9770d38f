# The same pauses, with etcd's default linearizable reads.
target: etcd
workload: register
nemesis: pause
nemesis-targets: one
nemesis-interval: 3
time-limit: 12
recovery: 5
