# The gateway aborts the upstream request when its response closes early.
target: ./examples/npm/http-proxy/target.ts
on: sim
set: { onDisconnect: abort }
