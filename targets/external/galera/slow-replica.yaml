# One node applies transactions late, because its disk is slow.
- { at: 1, fault: disk-slow, on: n3, for: 8, stallMs: 500 }
