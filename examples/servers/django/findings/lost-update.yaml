# Concurrent updates of different fields undo each other, because each saves the whole row.
# Reported as: lost-update
target: ./examples/servers/django/target.yaml
on: sim
nemesis: none
concurrency: 8
rate: 2000
time-limit: 0.2
