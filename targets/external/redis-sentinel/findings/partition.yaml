# The isolated primary keeps acknowledging writes after the failover, and discards them when it rejoins:
# https://aphyr.com/posts/283-jepsen-redis
target: redis-sentinel
workload: set
on: netns
schedule: targets/external/redis-sentinel/primary-cut-off.yaml
time-limit: 14
# The Sentinels take about ten seconds to demote the old primary.
recovery: 15
rate: 300
