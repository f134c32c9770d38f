link: https://github.com/etcd-io/etcd/issues/18089
summary: A watch from the revision of a compaction omits the delete at that revision.
target: examples/clusters/etcd.yaml
affected: { registry: debian, packages: [etcd-server, etcd-client], version: 3.4.23 }
signature:
  types: [lost-event]
