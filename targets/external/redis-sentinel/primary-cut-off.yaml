# One partition, long enough for a second failover attempt. If the new primary were isolated too, the old one could be
# promoted again before it has discarded its writes.
- { at: 2, fault: partition, on: leader, for: 11 }
