# The connection is reset during a transaction.
seed: 1
time-limit: 3
rate: 5
schedule: '[{ at: 1, for: 1.5, fault: reset-step, on: api, step: INSERT }]'
recovery-rate: 3
