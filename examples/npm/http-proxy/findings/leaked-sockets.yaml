# The upstream request of a client that disconnects is never ended, so the pool runs out of sockets.
# Reported as: ✗ availability
target: ./examples/npm/http-proxy/target.ts
on: sim
