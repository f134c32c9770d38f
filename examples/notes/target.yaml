run: node {dir}/server.mjs {host} {port} {settings.bug}
ports: [8080]
resources:
  /notes: { title: a, text: b }
settings:
  bug:
    doc: The planted bug, named after the anomaly that it causes.
    default: none
    choices:
      - none
      - lost-create
      - duplicate-create
      - lost-update
      - stale-read
      - deleted-record-returns
      - reused-id
      - rejected-write-applied
      - list-disagrees
      - duplicate-unique-value
      - two-if-match-winners
