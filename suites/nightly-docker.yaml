# Every workload of every target in containers, at the default load of "faultline test"; a suite would otherwise
# sample a light one. It needs a Docker engine.
name: nightly-docker
shrink: 0
tests:
  - &containers
    targets: scheduler
    on: docker
    nemeses: [none, [partition, kill, clock]]
    seeds: 1
    nemesis-interval: 3
    time-limit: 20
    op-timeout: 5
    concurrency: 20n
    rate: 1000
  - <<: *containers
    targets: all
    except: [scheduler]
    rate: 10000
