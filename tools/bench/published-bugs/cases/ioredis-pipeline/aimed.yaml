# The connection closes in the middle of the replies to a transaction.
seed: 1
time-limit: 4
rate: 10
schedule: '[{ at: 1, for: 2, fault: cut-step, on: api, step: EXEC, times: 1 }]'
recovery-rate: 3
recovery: 4
