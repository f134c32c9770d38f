link: https://github.com/brianc/node-postgres/pull/2083
summary: A client whose connection broke during a transaction returns to the pool, and fails every query.
heldOut: true
package: pg-pool
affected: 2.0.9
fixed: 2.0.10
registry: npm
publishedBefore: 2020-10-01
dependencies: { pg: 8.3.3 }
signature:
  types: [unavailable, partly-unavailable, partial-outage]
