# Acknowledged writes are lost when the pod is killed or deleted.
# faultline test lossy.yaml --context NAME --agent-image IMAGE --nemesis kill -t 20
manifests: [redis.yaml, no-persistence.yaml]
clients:
  set:
    redis:
      add: SADD set:{key} {value}
      read: SMEMBERS set:{key}
