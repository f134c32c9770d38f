# The control: every acknowledged write survives the pod.
# faultline test target.yaml --context NAME --agent-image IMAGE --nemesis kill -t 20
manifests: [redis.yaml, append-only.yaml]
clients:
  set:
    redis:
      add: SADD set:{key} {value}
      read: SMEMBERS set:{key}
