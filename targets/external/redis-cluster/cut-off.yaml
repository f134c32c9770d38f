# Isolates the first primary for long enough that its replica is promoted.
- { at: 2, fault: partition, on: n1, for: 6 }
