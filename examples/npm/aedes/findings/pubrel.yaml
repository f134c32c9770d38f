# With two QoS 2 messages in flight to a persistent session, one PUBREL gets the identifier of the other.
# Reported as: ✗ crdt
target: ./examples/npm/aedes/target.ts
on: sim
nemesis: none
key-count: 3
time-limit: 5
recovery: 1
rate: 100
concurrency: 4
