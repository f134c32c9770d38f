# The subscriber reconnects after 30 s without a message.
target: ./examples/npm/ws/target.ts
on: sim
set: { silenceMs: 30000 }
