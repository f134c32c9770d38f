# Each update locks its row with select_for_update.
target: ./examples/servers/django/target.yaml
set: { lock: 'on' }
on: sim
nemesis: none
concurrency: 8
rate: 2000
time-limit: 0.2
