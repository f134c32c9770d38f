# Kills in place of the power failures lose nothing: the writes survive in the page cache. It has one node, like that
# finding, because replicas can also diverge after a kill.
target: nats
workload: set
nemesis: kill
nodes: 1
nemesis-interval: 4
time-limit: 10
recovery: 10
rate: 300
