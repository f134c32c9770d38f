# The server syncs after each record. The same kills before a sync leave only whole records.
target: ./examples/servers/beanstalkd/target.ts
on: sim
nemesis: crash-point
nemesis-targets: sync-file
nemesis-option: { crash: kill, callsLater: 0 }
nemesis-interval: 1
time-limit: 8
recovery: 5
rate: 30
op-timeout: 1
