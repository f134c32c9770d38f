# Three etcd members with a gRPC client. With --set serializable=true, reads may be stale.
count: 3
install: { programs: [etcd], packages: [etcd-server] }
lists:
  peers: { each: '{id}=http://{host}:2380' }
run: >-
  etcd --name {id} --data-dir data --initial-cluster {peers}
  --listen-peer-urls http://{host}:2380 --initial-advertise-peer-urls http://{host}:2380
  --listen-client-urls http://{host}:2379 --advertise-client-urls http://{host}:2379
ports: [2379, 2380]
ready: GET /health
leader: { request: POST /v3/maintenance/status, matches: '"member_id":"(\d+)".*"leader":"\1"' }
settings: { serializable: 'false' }
clients:
  register:
    grpc:
      proto: etcd.proto
      write: { call: KV/Put, message: { key: '{key|base64}', value: '{value|base64}' } }
      read:
        call: KV/Range
        message: { key: '{key|base64}', serializable: '{settings.serializable}' }
        result: kvs[0].value
        decode: base64
      cas:
        call: KV/Txn
        message:
          compare: [{ key: '{key|base64}', target: VALUE, value: '{expected|base64}' }]
          success: [{ request_put: { key: '{key|base64}', value: '{value|base64}' } }]
        preconditionFailed: { body: { succeeded: false } }
