# PostgreSQL is down when the cached flag expires.
seed: 1
time-limit: 38
rate: 2
schedule: '[{ at: 3, for: 34, fault: kill, on: db }]'
