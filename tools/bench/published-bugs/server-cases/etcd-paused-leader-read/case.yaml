link: https://github.com/etcd-io/etcd/issues/20418
summary: A retried read reuses its identifier, so an old heartbeat response lets a deposed leader serve reads.
target: examples/clusters/etcd.yaml
affected: { registry: debian, packages: [etcd-server, etcd-client], version: 3.4.23 }
# The retry arrived in 3.4.20, and no registry here has a release with the fix.
fixed: { registry: conda-forge, packages: [etcd], version: 3.4.16 }
signature:
  # Other bugs of this release turn revisions back, so only the values of a register count.
  types: [nonlinearizable]
