link: https://github.com/redis/node-redis/pull/2653
summary: The client stops reconnecting if a connection closes during the handshake.
package: '@redis/client'
affected: 1.5.11
fixed: 1.5.12
registry: npm
publishedBefore: 2023-12-01
signature:
  types: [unavailable, partly-unavailable]
