# With one client, appends do not overlap, and none is lost.
target: ./target.yaml
on: local
nemesis: none
concurrency: 1
rate: 300
time-limit: 5
seed: 1
