# No fault is needed: the first writes to a file overlap.
seed: 1
time-limit: 0.5
rate: 1000
