# The control: by default, etcd's reads are linearizable.
# faultline test target.yaml --context NAME --agent-image IMAGE --nemesis partition -t 30
manifests: etcd.yaml
clients:
  register:
    http:
      write: { request: POST /v3/kv/put, json: { key: '{key|base64}', value: '{value|base64}' } }
      read:
        request: POST /v3/kv/range
        json: { key: '{key|base64}' }
        result: kvs[0].value
        decode: base64
        notFound: { body: { kvs: null } }
