# The broker restarts, and has kept its sessions only in memory.
seed: 1
time-limit: 5
rate: 3
schedule: '[{ at: 2, for: 0.5, fault: kill, on: broker }]'
