# All processes are killed, and restart together once the lock that one of them held is stale.
- { at: 0.3, fault: kill, on: all, for: 4 }
- { at: 4.6, fault: kill, on: all, for: 4 }
- { at: 8.9, fault: kill, on: all, for: 4 }
- { at: 13.2, fault: kill, on: all, for: 4 }
- { at: 17.5, fault: kill, on: all, for: 4 }
- { at: 21.8, fault: kill, on: all, for: 4 }
