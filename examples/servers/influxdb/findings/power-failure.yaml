# After a power failure soon after the first write to a database, the server never finishes its start.
# Reported as: Open store \(start\)
target: ./examples/servers/influxdb/target.ts
on: sim
nemesis: power
nemesis-interval: 2
time-limit: 5
recovery: 3
rate: 20
