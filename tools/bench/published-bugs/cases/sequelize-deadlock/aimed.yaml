# No fault is needed: concurrent transfers in opposite directions deadlock. A pool can lose its last
# connection only in a deadlock with the other instance.
seed: 1
time-limit: 5
rate: 2000
concurrency: 20
recovery-rate: 3
