# Redis restarts, which empties its script cache.
seed: 1
time-limit: 5
rate: 5
schedule: '[{ at: 2, for: 0.5, fault: kill, on: db }]'
