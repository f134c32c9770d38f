# The result of the write is ignored, so a disk that fills up gets a truncated file renamed into place.
# Reported as: last log lines of n1: .*JSON
target: ./examples/npm/write-file-atomic/target.ts
on: sim
nemesis: disk-full
nemesis-interval: 2
time-limit: 8
recovery: 3
rate: 50
op-timeout: 1
