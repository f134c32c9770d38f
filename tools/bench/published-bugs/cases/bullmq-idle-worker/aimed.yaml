# Redis is down for longer than the 6 s after which an idle worker gives up its blocking read.
seed: 1
time-limit: 12
rate: 2
schedule: '[{ at: 2, for: 8, fault: kill, on: db }]'
