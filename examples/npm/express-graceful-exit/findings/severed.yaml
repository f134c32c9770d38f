# During a shutdown, 0.4.2 closes a keep-alive connection after its next request, and still performs that.
# Reported as: its add, operation \d+, had failed
target: ./examples/npm/express-graceful-exit/target.ts
on: sim
set: { shutdown: v0.4, closed: failed }
nemesis: restart
nemesis-interval: 1
time-limit: 5
recovery: 2
rate: 100
