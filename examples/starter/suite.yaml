# What CI runs. See node_modules/faultline/docs/guides/ci.md.
name: chaos
# Seconds. Each night has new seeds.
budget: 120
# Once `faultline keep` has written one:
# regressions: [regressions/*.json]
tests:
  - targets: ./chaos/target.ts
    # Use `local` for a system that the simulator cannot run. Its failures do not replay exactly.
    on: sim
    nemeses: [none, kill, power, random]
