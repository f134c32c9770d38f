# The connection closes just before the end of a response body.
seed: 1
time-limit: 3
rate: 15
schedule: '[{ at: 1.5, for: 1, fault: cut-step, on: api, step: GET /read, keep: 97%, ending: close, times: 4 }]'
recovery-rate: 2
recovery: 4
