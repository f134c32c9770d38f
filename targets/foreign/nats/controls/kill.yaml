# Processes that are killed, all at once too, lose nothing that they had written.
target: nats
workload: set
nemesis: kill
nemesis-targets: all
nemesis-interval: 4
time-limit: 10
# Reads need the leader of the metadata. Its election takes up to 9 s and may have to be held again, and a client that
# asked just before waits 5 s more for its timeout.
recovery: 30
rate: 300
