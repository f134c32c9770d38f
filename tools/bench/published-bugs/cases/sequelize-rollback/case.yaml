link: https://github.com/sequelize/sequelize/pull/14535
summary: After a failed rollback, the connection returns to the pool with its transaction still open.
package: sequelize
affected: 6.20.0
# Both versions have another bug: the process exits if a connection is reset during its first queries,
# because the error listener is added after them.
fixed: 6.20.1
registry: npm
publishedBefore: 2022-06-15
dependencies: { pg: 8.7.3 }
signature:
  types: [wrong-total]
