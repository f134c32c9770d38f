# The store is unreachable until ten connection attempts, the size of the pool, have missed the deadline.
seed: 1
time-limit: 12
rate: 5
schedule: '[{ at: 1, for: 10, fault: partition, on: store }]'
