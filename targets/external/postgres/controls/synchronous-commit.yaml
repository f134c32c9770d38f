# The same power failures, with the default: commits are flushed before they are acknowledged.
target: postgres
workload: set
on: netns
nemesis: power
nemesis-interval: 3
time-limit: 9
recovery: 10
