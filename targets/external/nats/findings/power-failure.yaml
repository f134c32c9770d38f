# JetStream acknowledges a message up to two minutes before it syncs it: https://jepsen.io/analyses/nats-2.12.1
target: nats
workload: set
on: netns
nemesis: power
# The stream is created before the load, and its own files are not synced either.
test-first-start: true
nodes: 1
nemesis-interval: 4
time-limit: 10
recovery: 10
rate: 300
