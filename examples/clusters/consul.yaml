# Three Consul servers, with membership changes and snapshots. --set reads=stale makes the reads stale.
settings:
  reads: { default: consistent, choices: [consistent, default, stale] }
count: 3
install: { programs: [consul] }
lists:
  peers: { each: '"{host}"', others: true }
starts:
  expect: { default: -bootstrap-expect=3, rejoin: '' }
files:
  consul.hcl: |
    retry_join = [{peers}]
    retry_interval = "1s"
    disable_update_check = true
    disable_anonymous_signature = true
    ports { dns = -1 }
    performance { raft_multiplier = 1, leave_drain_time = "1s" }
    autopilot { server_stabilization_time = "1s" }
run: consul agent -server {expect} -node {id} -bind {host} -client {host} -data-dir data -config-file consul.hcl
environment: { CONSUL_HTTP_ADDR: '{host}:8500' }
ports: [8500, 8300, 8301]
ready: GET /v1/status/leader
leader: { request: GET /v1/status/leader, contains: '{host}' }
isMember: { request: GET /v1/status/peers, on: leader, contains: '{host}' }
leave: consul leave
join: consul join {peer.host}
maintenance:
  snapshot: consul snapshot save backup.snap
clients:
  register:
    http:
      read: { request: 'GET /v1/kv/r{key}?raw&{settings.reads}', notFound: 404 }
      write: { request: 'PUT /v1/kv/r{key}', body: '{value}' }
      cas:
        - request: GET /v1/kv/r{key}?raw&consistent
          save: { index: 'header:x-consul-index' }
          notFound: 404
          preconditionFailed: { not: { body: '{expected}' } }
        - { request: 'PUT /v1/kv/r{key}?cas={index}', body: '{value}', conflict: { contains: 'false' } }
