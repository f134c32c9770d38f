# Isolates each node in turn, and restarts it while it is isolated. At least one of them is the stream's leader then.
- { at: 2, fault: partition, on: n1, for: 9 }
- { at: 5, fault: kill, on: n1, for: 1 }
- { at: 16, fault: partition, on: n2, for: 9 }
- { at: 19, fault: kill, on: n2, for: 1 }
- { at: 30, fault: partition, on: n3, for: 9 }
- { at: 33, fault: kill, on: n3, for: 1 }
