# Partitions the standby from the primary.
- { at: 2, fault: partition, on: n2, for: 2 }
