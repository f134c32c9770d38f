# Killing processes, even all at once, loses nothing: their writes survive in the page cache.
target: nats
workload: set
nemesis: kill
nemesis-targets: all
nemesis-interval: 4
time-limit: 10
# A read creates a consumer, which needs the metadata leader. Its election takes up to 9 s and may have to be repeated,
# and a request sent just before waits another 5 s for its timeout.
recovery: 30
rate: 300
