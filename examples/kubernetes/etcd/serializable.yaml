# A member serves a serializable read from its own state, which is stale while it is partitioned.
# faultline test serializable.yaml --context NAME --agent-image IMAGE --nemesis partition -t 30
manifests: etcd.yaml
clients:
  register:
    http:
      write: { request: POST /v3/kv/put, json: { key: '{key|base64}', value: '{value|base64}' } }
      read:
        request: POST /v3/kv/range
        json: { key: '{key|base64}', serializable: true }
        result: kvs[0].value
        decode: base64
        notFound: { body: { kvs: null } }
