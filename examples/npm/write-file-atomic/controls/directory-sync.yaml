# If the caller syncs the directory, the same power failures lose nothing.
target: ./examples/npm/write-file-atomic/target.ts
on: sim
set: { writer: library-and-directory-sync }
nemesis: power
nemesis-interval: 2
time-limit: 8
recovery: 3
rate: 50
op-timeout: 1
