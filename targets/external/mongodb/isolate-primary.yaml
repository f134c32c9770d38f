# Isolates n1, the initial primary, for long enough that the other members elect a new one.
- { at: 3, fault: partition, on: n1, for: 10 }
