# A short load with one power failure.
target: ./examples/servers/mysql/target.yaml
on: sim
schedule:
  - { at: 1, fault: power, on: n1, for: 0.1 }
concurrency: 5
rate: 100
time-limit: 3
recovery: 1
