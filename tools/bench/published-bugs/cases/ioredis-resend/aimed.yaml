# A proxy in front of Redis accepts connections, and then closes them.
seed: 1
time-limit: 6
rate: 2
schedule: '[{ at: 2, for: 2, fault: proxy, on: db, mode: close, closeAfter: 5ms }]'
recovery: 4
