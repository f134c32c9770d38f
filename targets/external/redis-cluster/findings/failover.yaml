# An isolated primary acknowledges writes until the node timeout, and its replica is promoted without them:
# https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/#write-safety
target: redis-cluster
workload: set
on: netns
schedule: targets/external/redis-cluster/cut-off.yaml
key-count: 6
rate: 300
time-limit: 9
recovery: 5
