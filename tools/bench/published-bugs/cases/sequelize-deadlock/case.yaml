link: https://github.com/sequelize/sequelize/issues/11571
summary: Each deadlock of an unmanaged transaction leaks a connection, until the pool is empty.
package: sequelize
affected: 6.4.0
fixed: 6.5.1
registry: npm
publishedBefore: 2021-04-01
dependencies: { mysql2: 2.2.5 }
signature:
  types: [unavailable, partly-unavailable, partial-outage]
