# An operation that awaits its resend absorbs a new one, and the server discards both as a duplicate.
# Reported as: ✗ set
target: ./examples/npm/sharedb/target.ts
on: sim
