# With appendfsync everysec, the default, a power failure loses about a second of acknowledged writes:
# https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/
target: redis
workload: set
set: { appendfsync: everysec }
on: netns
nemesis: power
nemesis-interval: 4
time-limit: 12
recovery: 5
