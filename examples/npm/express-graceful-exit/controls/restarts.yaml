# With errorDuringExit, a restart performs no request without a response, and loses none that it has read.
target: ./examples/npm/express-graceful-exit/target.ts
on: sim
set: { shutdown: reject, closed: failed }
also-check: graceful-shutdown
nemesis: restart
nemesis-interval: 1
time-limit: 5
recovery: 2
rate: 100
