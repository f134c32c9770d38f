link: https://github.com/isaacs/node-lru-cache/issues/233
summary: The process exits if the refresh of a stale entry fails in the background.
heldOut: true
package: lru-cache
affected: 7.9.0
fixed: 7.9.1
registry: npm
publishedBefore: 2024-07-01
dependencies: { pg: 8.12.0 }
signature:
  types: [node-exit]
  node: api-1
