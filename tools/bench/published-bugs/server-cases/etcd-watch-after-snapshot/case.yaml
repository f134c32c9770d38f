link: https://github.com/etcd-io/etcd/issues/15271
summary: An open watch delivers its events again when its member catches up from a snapshot.
target: examples/clusters/etcd.yaml
affected: { registry: debian, packages: [etcd-server, etcd-client], version: 3.4.23 }
signature:
  # An early progress notice also puts events out of order, so only a duplicate counts.
  types: [duplicate-event]
