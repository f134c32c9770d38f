link: https://github.com/Belphemur/node-json-db/issues/484
summary: Concurrent writes to a file that is not loaded yet overwrite each other.
package: node-json-db
affected: 2.1.1
fixed: 2.1.2
registry: npm
publishedBefore: 2022-09-15
signature:
  types: [lost-effect]
