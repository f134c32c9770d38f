# During a shutdown, 0.5.2 by default skips a request on a keep-alive connection, and responds with 200.
# Reported as: lost: key
target: ./examples/npm/express-graceful-exit/target.ts
on: sim
nemesis: restart
nemesis-interval: 1
time-limit: 5
recovery: 2
rate: 100
