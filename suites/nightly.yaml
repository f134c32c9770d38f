# Every workload of every target, for 45 minutes; shrinking takes extra time.
name: nightly
budget: 2700
shrink: 60
regressions:
  - "regressions/*.json"
  # Scenarios that once exposed a bug in a bundled target or a nemesis.
  - faultline test raft --nemesis disk-full --nemesis-targets all --nemesis-interval 2 --rate 30 --time-limit 20 --seed 0
  - faultline test raft --nemesis clock,disk-corrupt,disk-full,disk-slow,kill,pause --nemesis-interval 0.7 --rate 200 --time-limit 20 --op-timeout 1 --seed 156
  - faultline test kv --workload register --nemesis membership,kill,partition --nemesis-interval 0.3 --nodes 3 --concurrency 3 --rate 100 --time-limit 20 --seed 29
  - faultline test kv --workload set --nemesis membership,partition --nemesis-interval 2 --nodes 5 --concurrency 10 --rate 100 --time-limit 20 --seed 2
  - faultline test raft --workload backup --nemesis clock,crash-point,disk-full,disk-slow,kill,membership,pause --nemesis-targets follower,leader,majority,minority,one --nemesis-interval 3 --nodes 5 --concurrency 10 --rate 400 --time-limit 20 --seed 919
  - faultline test operator --nemesis disk-full --nemesis-interval 1 --time-limit 15 --seed 1
  - faultline test limiter --workload usage --nemesis clock,crash-point,disk-full,kill,packet,partition --nemesis-targets all,follower,followers,majority,one,remove,rough,succession --nemesis-interval 3 --nodes 3 --concurrency 6 --rate 400 --time-limit 20 --seed 143
  - faultline test limiter --workload permits --nemesis disk-full,packet --nemesis-targets all,duplicate,followers,primaries --nemesis-interval 3 --nodes 5 --concurrency 15 --rate 200 --time-limit 20 --op-timeout 3 --seed 652
  - faultline test scheduler --workload jobs --nemesis pause --nemesis-targets minority --nemesis-interval 0.7 --nodes 3 --concurrency 3 --rate 100 --time-limit 10 --op-timeout 3 --seed 813
  - faultline test scheduler --workload schedules --nemesis clock,crash-point,disk-slow,kill,partition,power --nemesis-targets bump,follower,majorities-ring,minority,one,primaries --nemesis-interval 2 --nodes 5 --concurrency 5 --rate 30 --time-limit 10 --op-timeout 1 --seed 1575
  - faultline test cache --workload register --nemesis crash-point,disk-corrupt,kill,packet,power --nemesis-targets delay,follower,followers,leader,majority,rename --nemesis-interval 3 --nodes 5 --concurrency 10 --rate 100 --time-limit 20 --op-timeout 1 --seed 1855
  - faultline test stream --workload effects --nemesis packet,partition --nemesis-interval 1 --pace adaptive --trigger any --nodes 5 --concurrency 60 --rate 30 --time-limit 30 --recovery-rate 10 --op-timeout 3 --seed 922501306
  - faultline test stream --workload effects --nemesis clock --nemesis-targets drift,majority --nemesis-interval 3 --trigger any --nodes 5 --concurrency 15 --rate 30 --time-limit 20 --recovery-rate 25 --op-timeout 3 --seed 981566298 --branch 4.131:981566300
tests:
  - targets: all
    nemeses: [none, net, process, clock, disk, random]
