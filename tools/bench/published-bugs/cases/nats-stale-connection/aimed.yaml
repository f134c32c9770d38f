# The service stalls until it has missed the broker's pings.
seed: 1
time-limit: 48
rate: 2
schedule: '[{ at: 2, for: 45, fault: pause, on: api }]'
