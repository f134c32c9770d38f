# A QoS 0 message overtakes a QoS 2 message that waits for the store. The latter is then discarded as a duplicate.
# Reported as: ✗ crdt
target: ./examples/npm/aedes/target.ts
on: sim
nemesis: none
set: { persistence: patched, enqueueMs: 2, presenceQos: 0 }
key-count: 3
time-limit: 5
recovery: 1
rate: 100
concurrency: 4
