# MQTT.js discards what is published while it resends its stored messages, if the connection fails again.
# Reported as: ✗ crdt
target: ./examples/npm/aedes/target.ts
on: sim
set: { qos: 1 }
nemesis: pause
# The guided search misses it in 100 seeds.
search: random
nemesis-interval: 3
key-count: 3
time-limit: 20
recovery: 5
rate: 10
concurrency: 4
