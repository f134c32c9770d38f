link: https://github.com/redis/ioredis/pull/1497
summary: Scripts in a pipeline fail for up to a minute after Redis restarts.
package: ioredis
affected: 4.28.4
fixed: 4.28.5
registry: npm
publishedBefore: 2022-03-01
signature:
  types: [partly-unavailable]
