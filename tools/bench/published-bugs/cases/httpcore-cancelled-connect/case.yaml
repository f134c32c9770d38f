link: https://github.com/encode/httpcore/pull/880
summary: A connection attempt that is cancelled keeps its place in the pool, until the pool has none left.
heldOut: true
package: httpcore
affected: 1.0.0
fixed: 1.0.5
registry: conda-forge
dependencies: { anyio: 3.7.1, certifi: 2024.8.30, h11: 0.14.0, sniffio: 1.3.1 }
signature:
  types: [unavailable, partly-unavailable, partial-outage]
