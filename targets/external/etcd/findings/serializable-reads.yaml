# Serializable reads are served from a member's local state, and can be stale:
# https://etcd.io/docs/v3.5/learning/api_guarantees/
target: etcd
workload: register
set: { reads: serializable }
schedule: targets/external/etcd/brief-pauses.yaml
op-timeout: 0.3
time-limit: 12
recovery: 5
