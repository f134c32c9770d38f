# Syncs are slow, so the journal can commit the size of an append before its data. The power then fails.
seed: 1
time-limit: 400
rate: 3
schedule: >-
  [{ at: 1, for: 8, fault: disk-slow, on: n1, stall: 60s, repeat: 40, every: 10 },
  { at: 8, for: 2, fault: power, on: n1, repeat: 40, every: 10 }]
