# PostgreSQL stays down for longer than the period of the timer, which is a minute.
seed: 1
time-limit: 75
rate: 1
schedule: '[{ at: 2, for: 70, fault: kill, on: db }]'
recovery-rate: 3
recovery: 4
