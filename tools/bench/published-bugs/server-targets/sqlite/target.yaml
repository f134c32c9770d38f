# A threaded HTTP service on one SQLite database in WAL mode, with the library of the sqlite3 in PATH.
install: { programs: [sqlite3] }
run: /usr/bin/python3 {dir}/api.py {host} {port}
ports: [8080]
maintenance:
  checkpoint: { request: POST /checkpoint }
  truncate: { request: POST /truncate }
  vacuum: { request: POST /vacuum }
clients:
  set:
    http: { add: 'POST /add/{key}/{value}', read: 'GET /members/{key}' }
  register:
    http: { write: 'POST /write/{key}/{value}', read: { request: 'GET /read/{key}', result: '[0]' } }
