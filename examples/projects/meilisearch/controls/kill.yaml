# A kill leaves the page cache intact, and every accepted document is indexed.
target: ./target.yaml
on: netns
nemesis: kill
nemesis-interval: 2
rate: 100
time-limit: 12
recovery: 4
seed: 1
