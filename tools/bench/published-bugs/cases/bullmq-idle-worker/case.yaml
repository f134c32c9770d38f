link: https://github.com/taskforcesh/bullmq/commit/2cf12b3622b0517f645971ece8acdcf673bede97
summary: A worker never takes a job again if its wait for one expires while Redis is down.
heldOut: true
package: bullmq
affected: 5.7.13
fixed: 5.7.14
registry: npm
publishedBefore: 2024-06-01
dependencies: { ioredis: 5.4.1 }
signature:
  types: [lost-effect]
