link: https://github.com/typeorm/typeorm/pull/6262
summary: The process exits if a connection breaks while it is in use.
package: typeorm
affected: 0.2.25
fixed: 0.2.26
registry: npm
publishedBefore: 2020-10-01
dependencies: { pg: 8.3.3 }
signature:
  types: [node-exit]
  node: api-1
