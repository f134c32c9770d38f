link: https://github.com/nats-io/nats.deno/issues/421
summary: The client never reconnects after the broker has closed its connection as stale.
heldOut: true
package: nats
affected: 2.9.0
fixed: 2.9.2
registry: npm
publishedBefore: 2022-12-20
signature:
  types: [unavailable, partly-unavailable, partial-outage, node-exit]
