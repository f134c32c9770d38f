# etcd syncs before it acknowledges, so a power failure of all members loses nothing.
target: etcd
workload: register
on: netns
nemesis: power
nemesis-targets: all
nemesis-interval: 4
time-limit: 10
recovery: 10
