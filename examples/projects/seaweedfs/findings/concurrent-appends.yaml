# Some concurrent appends to one file are acknowledged and lost, without any fault. This race needs real
# processes, and a run can miss it.
# Reported as: lost: key
target: ./target.yaml
on: local
nemesis: none
concurrency: 10
rate: 300
time-limit: 2
seed: 1
