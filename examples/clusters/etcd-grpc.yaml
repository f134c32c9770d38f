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
  watch:
    # The keys are w/0, w/1 and so on. In base64, their range is from dy8= (w/) to dzA= (w0).
    keyPrefix: w/
    grpc:
      proto: etcd.proto
      write:
        call: KV/Txn
        each: { request_put: { key: '{key|base64}', value: '{value|base64}' } }
        message: { success: '{writes}' }
        result: header.revision
      delete:
        call: KV/DeleteRange
        message: { key: '{key|base64}' }
        result: header.revision
        notFound: { body: { deleted: 0 } }
      read:
        call: KV/Range
        message: { key: dy8=, range_end: dzA= }
        result: header.revision
        changes: { at: kvs, key: key, value: value, revision: mod_revision, decode: base64 }
      compact:
        call: KV/Compact
        message: { revision: '{revision}' }
        ok: { error: OUT_OF_RANGE, contains: has been compacted }
      watch:
        call: Watch/Watch
        message: { create_request: { key: dy8=, range_end: dzA=, start_revision: '{from}' } }
        oneKey:
          message: { create_request: { key: '{key|base64}', start_revision: '{from}' } }
        changes:
          at: events
          key: kv.key
          value: kv.value
          revision: kv.mod_revision
          decode: base64
          deleted: { body: { type: DELETE } }
        compacted: { when: { not: { body: { compact_revision: 0 } } }, oldest: compact_revision }
        closed: { body: { canceled: true } }
        progress:
          when: { body: { created: false, events: [] } }
          revision: header.revision
          send: { progress_request: {} }
