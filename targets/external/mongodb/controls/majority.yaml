# The same partition, with writes acknowledged by a majority.
target: mongodb
workload: set
set: { writeConcern: majority }
on: netns
schedule: targets/external/mongodb/isolate-primary.yaml
concurrency: 15
rate: 50
time-limit: 16
recovery: 20
