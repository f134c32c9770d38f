# Every workload of every target in containers, under a heavy load; a suite would otherwise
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
    except: [scheduler, limiter, log]
    rate: 10000
  - <<: *containers
    targets: limiter
    workloads: [permits, slots, usage, quota, permits-apart]
    rate: 10000
  # This rate overloads the limiter's database. A higher one would also overload a machine with two cores.
  - <<: *containers
    targets: limiter
    workloads: goodput
    rate: 2000
  # An abandoned transaction blocks consumers until it times out, which must happen within the recovery period.
  - <<: *containers
    targets: log
    set: { transactionMs: 3000 }
    rate: 10000
