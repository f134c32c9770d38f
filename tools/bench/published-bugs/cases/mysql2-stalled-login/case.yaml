link: https://github.com/sidorares/node-mysql2/pull/4458
summary: The connect timeout ends at the server's greeting, so a login without a reply hangs.
heldOut: true
package: mysql2
affected: 3.23.2
fixed: 3.23.3
registry: npm
publishedBefore: 2026-08-20
signature:
  types: [lost-effect]
