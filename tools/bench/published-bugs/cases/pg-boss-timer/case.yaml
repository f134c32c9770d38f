link: https://github.com/timgit/pg-boss/issues/365
summary: The process exits if a monitoring timer fires while PostgreSQL is down.
package: pg-boss
affected: 8.4.0
fixed: 8.4.2
registry: npm
publishedBefore: 2023-09-01
dependencies: { pg: 8.11.3 }
signature:
  types: [node-exit]
  node: api-1
