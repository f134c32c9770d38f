# The payload of a task is not synced before the response 202, so a power failure loses the document.
# Reported as: lost-effect
target: ./target.yaml
on: netns
nemesis: power
nemesis-interval: 2
rate: 100
time-limit: 12
recovery: 4
seed: 1
