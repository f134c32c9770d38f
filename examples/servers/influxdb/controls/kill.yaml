# A kill leaves the page cache intact. The server starts again, and has every acknowledged point.
target: ./examples/servers/influxdb/target.ts
on: sim
nemesis: kill
nemesis-interval: 2
time-limit: 5
recovery: 3
rate: 20
