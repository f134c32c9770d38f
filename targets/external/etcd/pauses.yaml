# Pauses each member in turn for longer than a lease lasts.
- { at: 1, fault: pause, on: n1, for: 4 }
- { at: 6, fault: pause, on: n2, for: 4 }
- { at: 11, fault: pause, on: n3, for: 4 }
