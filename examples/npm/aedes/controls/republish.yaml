# If the replica publishes again when the callback reports an error, the same pauses lose nothing.
target: ./examples/npm/aedes/target.ts
on: sim
set: { qos: 1, onPublishError: retry }
nemesis: pause
nemesis-interval: 3
key-count: 3
time-limit: 20
recovery: 5
rate: 10
concurrency: 4
