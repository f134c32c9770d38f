# Every workload of every target in containers, with faults and without. It needs a Docker engine.
# A higher rate would mostly add time around the load: restarts, final reads, checks and reports all grow
# with the history.
name: nightly-docker
shrink: 0
tests:
  - <<: &containers
      on: docker
      nemeses: [[partition, kill, clock]]
      seeds: 1
      nemesis-interval: 2
      time-limit: 12
      op-timeout: 5
      concurrency: 20n
      rate: 1000
      fit-rate: true
    targets: all
    except: [limiter, log]
  - &limiter
    <<: *containers
    targets: limiter
    workloads: [permits, slots, usage, quota, permits-apart]
  # This rate overloads the limiter's database. A higher one would also overload a machine with two cores.
  # Goodput is a ratio over the whole run, so the run must outlast the warm-up.
  - <<: *containers
    targets: limiter
    workloads: goodput
    nemeses: [none, [partition, kill, clock]]
    nemesis-interval: 3
    time-limit: 20
    rate: 2000
    fit-rate: false
  # An abandoned transaction blocks consumers until it times out, which must happen within the recovery period.
  - &log
    <<: *containers
    targets: log
    set: { transactionMs: 3000 }

  # The same tests without faults, which need no time for failovers.
  - <<: [&healthy { nemeses: none, time-limit: 8 }, *containers]
    targets: all
    except: [limiter, log]
  - <<: [*healthy, *limiter]
  - <<: [*healthy, *log]
