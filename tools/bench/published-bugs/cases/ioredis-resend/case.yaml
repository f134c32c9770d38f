link: https://github.com/redis/ioredis/issues/1718
summary: A command in flight hangs if the next connection closes before it is ready.
package: ioredis
affected: 5.3.0
fixed: 5.3.1
registry: npm
publishedBefore: 2023-03-01
signature:
  types: [lost-effect]
