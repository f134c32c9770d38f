link: https://github.com/redis/ioredis/pull/1084
summary: After half a reply to a pipeline, replies go to the wrong commands.
package: ioredis
affected: 4.16.0
fixed: 4.16.1
registry: npm
publishedBefore: 2020-04-01
signature:
  types: [unexpected, stale, unavailable, partly-unavailable]
