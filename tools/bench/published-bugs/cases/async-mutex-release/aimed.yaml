# No fault is needed: two requests for one account overlap.
seed: 1
time-limit: 15
rate: 200
