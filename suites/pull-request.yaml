# Short enough for a pull request: a few distinct seeds per workload, each with its own sampled faults.
name: pull-request
budget: 300
shrink: 45
regressions: ["regressions/*.json"]
tests:
  - targets: all
