link: https://github.com/knex/knex/issues/4794
summary: A connection that breaks during a query stays in the pool, and fails every later query.
package: knex
affected: 0.95.13
fixed: 0.95.14
registry: npm
publishedBefore: 2021-12-01
dependencies: { mysql2: 2.3.3 }
signature:
  types: [unavailable, partly-unavailable]
