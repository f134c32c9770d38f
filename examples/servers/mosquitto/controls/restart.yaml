# The broker saves its database when it receives SIGTERM, so graceful restarts lose nothing.
target: ./examples/servers/mosquitto/target.ts
on: sim
nemesis: restart
nemesis-interval: 1
time-limit: 8
recovery: 3
rate: 30
op-timeout: 1
