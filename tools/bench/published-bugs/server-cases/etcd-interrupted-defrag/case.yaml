link: https://github.com/etcd-io/etcd/pull/11613
summary: A defragmentation reuses the file of an interrupted one, which brings deleted keys back.
target: examples/clusters/etcd.yaml
affected: { registry: conda-forge, packages: [etcd], version: 3.4.3 }
fixed: { registry: conda-forge, packages: [etcd], version: 3.4.7 }
signature:
  types: [wrong-state]
