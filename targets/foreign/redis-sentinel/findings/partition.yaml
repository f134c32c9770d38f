# The old primary goes on acknowledging while the others have a new one, and forgets all of it when it is back:
# https://aphyr.com/posts/283-jepsen-redis
target: redis-sentinel
workload: set
on: netns
schedule: targets/foreign/redis-sentinel/primary-cut-off.yaml
time-limit: 14
# Only after ten seconds do the Sentinels make a replica of the one that is back.
recovery: 15
rate: 300
