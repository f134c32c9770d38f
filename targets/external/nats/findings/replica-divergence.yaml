# An isolated stream leader that restarts keeps messages that were never committed. They occupy sequence numbers under
# which the other replicas store acknowledged messages, and the replicas never converge.
target: nats
workload: set
on: netns
schedule: targets/external/nats/restart-isolated.yaml
rate: 50
time-limit: 40
recovery: 20
