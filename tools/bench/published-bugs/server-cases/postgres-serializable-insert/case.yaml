link: https://jepsen.io/analyses/postgresql-12.3
summary: Serializable transactions miss each other's inserts if a third one updates one of the new rows.
target: tools/bench/published-bugs/server-targets/postgres/target.yaml
affected: { registry: conda-forge, packages: [postgresql], version: '12.3' }
fixed: { registry: conda-forge, packages: [postgresql], version: '13.2' }
signature:
  types: [G2-item]
