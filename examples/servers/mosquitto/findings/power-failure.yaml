# A power failure loses acknowledged messages, although the broker saves its database after every change.
# Reported as: lost: key
target: ./examples/servers/mosquitto/target.ts
on: sim
nemesis: power
nemesis-interval: 1
time-limit: 8
recovery: 3
rate: 30
op-timeout: 1
