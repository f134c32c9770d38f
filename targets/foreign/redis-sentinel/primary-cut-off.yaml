# Once, and long enough for a second try at the failover. If its successor were cut off too, the old primary could be
# chosen again before it has forgotten anything.
- { at: 2, fault: partition, on: leader, for: 11 }
