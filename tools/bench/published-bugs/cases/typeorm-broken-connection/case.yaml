link: https://github.com/typeorm/typeorm/pull/6262
summary: The process exits if a connection breaks while it is in use.
package: typeorm
affected: 0.2.25
# 0.2.26 handles the error only during a query, and not between the queries of a transaction.
fixed: 0.2.27
registry: npm
publishedBefore: 2020-10-01
dependencies: { pg: 8.3.3 }
signature:
  types: [node-exit]
  node: api-1
