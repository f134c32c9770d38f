link: https://github.com/DirtyHairy/async-mutex/issues/27
summary: A mutex that was handed to a waiting caller can never be released again.
heldOut: true
package: async-mutex
affected: 0.2.4
fixed: 0.2.6
registry: npm
publishedBefore: 2020-12-01
signature:
  types: [unavailable, partly-unavailable, partial-outage]
