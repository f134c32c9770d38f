# Tests that a file in SeaweedFS keeps every line that a client has appended to it. The master, the volume
# server and the filer run in one process.
# Install weed in the PATH. The finding is for 4.18, from conda-forge (package seaweedfs).
run: weed server -dir=. -ip={host} -filer -master.telemetry=false -master.volumeSizeLimitMB=16
ports: [8888, 9333, 8080, 18888, 19333, 18080]
ready: GET /
clients:
  set:
    http:
      # Uploads stall for some seconds after the first one. These uploads keep that stall out of the load.
      setUp:
        - { request: PUT /warm-up/1, body: x }
        - { request: PUT /warm-up/2, body: x }
        - { request: PUT /warm-up/3, body: x }
      add: { request: 'PUT /logs/{key}?op=append&fsync=true', body: "{value}\n" }
      read: { request: 'GET /logs/{key}', notFound: 404 }
    repeats: false
