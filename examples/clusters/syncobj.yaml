# Three nodes of PySyncObj, a Raft library, with membership changes and log compaction. The server is syncobj.py.
count: 3
install: { programs: [syncobj_admin], packages: [python3-pysyncobj] }
lists:
  peers: { each: '{host}:4321', others: true }
run: /usr/bin/python3 {dir}/syncobj.py {host} {peers}
ports: [8080, 4321]
leader: { request: GET /, expect: { body: { leads: true } } }
isMember: { request: GET /, on: leader, contains: '{host}' }
leave:
  - { request: DELETE / } # a leader rejects its own removal
  - { request: 'PATCH /remove/{host}', on: leader }
beforeJoin: { request: 'PATCH /add/{host}', on: leader }
maintenance:
  compact: { request: PUT / }
clients:
  register:
    http:
      read: { request: POST /, json: { f: read, key: '{key}' }, result: value }
      write: { request: POST /, json: { f: write, key: '{key}', value: '{value}' } }
      cas:
        request: POST /
        json: { f: cas, key: '{key}', expected: '{expected}', value: '{value}' }
        preconditionFailed: 409
