# Events that are emitted while a recovered session is in a middleware are neither replayed nor delivered.
# Reported as: ✗ crdt
target: ./examples/npm/socket.io/target.ts
on: sim
set: { authenticationMs: 50 }
nemesis: partition
nemesis-interval: 3
key-count: 3
time-limit: 15
recovery: 5
rate: 30
concurrency: 4
