link: https://github.com/etcd-io/etcd/issues/15220
summary: A requested progress notice overtakes the events of a watch, so a client that resumes skips them.
target: examples/clusters/etcd.yaml
affected: { registry: debian, packages: [etcd-server, etcd-client], version: 3.4.23 }
signature:
  types: [lost-event]
  # The skipped change is a write, and the watch has received a requested notice, whose watch_id is -1.
  # etcd's loss of events on a starved stream could match too.
  matches: '"f":"write".*watch_id\W+-1'
