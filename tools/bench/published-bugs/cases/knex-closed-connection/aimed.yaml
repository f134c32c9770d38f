# The server closes the connection during a query. The affected version does notice a reset.
seed: 1
time-limit: 3
rate: 5
schedule: '[{ at: 1, for: 1.5, fault: close-step, on: api, step: insert }]'
recovery-rate: 3
recovery: 4
