# Tests one Vault server with integrated storage: an acknowledged secret survives a crash, and a write with
# "cas" succeeds only if its version is still the current one.
# Install vault in the PATH. This target was run with 2.0.1, from conda-forge.
run: vault server -config=vault.hcl
ports: [8200, 8201]
ready: GET /v1/sys/health?uninitcode=200
files:
  vault.hcl: |
    disable_mlock = true
    api_addr = "http://{host}:8200"
    cluster_addr = "http://{host}:8201"
    storage "raft" { path = "." performance_multiplier = 1 }
    listener "tcp" { address = "{host}:8200" tls_disable = true }
clients:
  register:
    http:
      headers: { x-vault-token: '{token}' }
      setUp:
        - request: PUT /v1/sys/init
          json: { secret_shares: 1, secret_threshold: 1 }
          save: { unsealKey: 'keys[0]', token: root_token }
        - &unseal { request: PUT /v1/sys/unseal, json: { key: '{unsealKey}' } }
        - { request: PUT /v1/sys/mounts/kv, json: { type: kv-v2 } }
        - { request: PUT /v1/kv/data/warm-up, json: { data: { n: 0 } } } # Waits until the mount serves.
      afterStart: *unseal
      write: { request: 'PUT /v1/kv/data/{key}', json: { data: { n: '{value}' } } }
      read: { request: 'GET /v1/kv/data/{key}', result: data.data.n, notFound: 404 }
      cas:
        - request: GET /v1/kv/data/{key}
          save: { version: data.metadata.version }
          notFound: 404
          preconditionFailed: { not: { body: { data: { data: { n: '{expected}' } } } } }
        - request: PUT /v1/kv/data/{key}
          json: { options: { cas: '{version}' }, data: { n: '{value}' } }
          conflict: { status: 400, contains: check-and-set }
