# With w: 1, an isolated primary acknowledges writes until it steps down, and rolls them back when it rejoins:
# https://www.mongodb.com/docs/manual/core/replica-set-rollbacks/
target: mongodb
workload: set
set: { writeConcern: primary }
on: netns
schedule: targets/external/mongodb/isolate-primary.yaml
concurrency: 15
rate: 50
time-limit: 16
recovery: 20
