link: https://github.com/etcd-io/etcd/issues/14370
summary: A cluster of one member acknowledges a write before it is in the WAL, so a crash loses it.
target: examples/clusters/etcd.yaml
nodes: 1
affected: { registry: conda-forge, packages: [etcd], version: 3.4.16 }
fixed: { registry: debian, packages: [etcd-server, etcd-client], version: 3.4.23 }
signature:
  # Other bugs of this release turn revisions back, so only the values of a register count.
  types: [nonlinearizable]
