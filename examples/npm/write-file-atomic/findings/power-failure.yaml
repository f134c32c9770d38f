# The file is synced but its directory is not, so a power failure can undo a completed replacement.
# Reported as: lost: key
target: ./examples/npm/write-file-atomic/target.ts
on: sim
nemesis: power
nemesis-interval: 2
time-limit: 8
recovery: 3
rate: 50
op-timeout: 1
