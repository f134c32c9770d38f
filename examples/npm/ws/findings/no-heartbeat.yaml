# A subscriber that never sends does not notice that its connection is dead, and waits forever.
# Reported as: ✗ availability
target: ./examples/npm/ws/target.ts
on: sim
