# Without connection state recovery, every connection gets the whole state, and nothing is lost.
target: ./examples/npm/socket.io/target.ts
on: sim
set: { authenticationMs: 50, recovery: 'off' }
nemesis: partition
nemesis-interval: 3
key-count: 3
time-limit: 15
recovery: 5
rate: 30
concurrency: 4
