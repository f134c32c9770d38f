# ShareDB 7.0.0 does not compose into an operation that it has sent.
target: ./examples/npm/sharedb/target.ts
on: sim
set: { package: sharedb-fixed }
