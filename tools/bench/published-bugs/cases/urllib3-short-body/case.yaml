link: https://github.com/urllib3/urllib3/pull/2514
summary: A streamed response that is shorter than its Content-Length counts as complete.
package: urllib3
affected: 1.26.20
fixed: 2.0.2
registry: conda-forge
signature:
  types: [read-too-low, read-too-high, impossible-read]
