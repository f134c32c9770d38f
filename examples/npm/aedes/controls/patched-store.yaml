# With one QoS for all messages and a store that tells PUBREL packets apart, every update arrives once.
target: ./examples/npm/aedes/target.ts
on: sim
nemesis: none
set: { persistence: patched, enqueueMs: 2 }
key-count: 3
time-limit: 5
recovery: 1
rate: 100
concurrency: 4
