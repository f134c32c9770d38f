/** V8 flags for a real node. */
export const HEAP_FLAGS: readonly string[] = [
  // With a small heap and many buffers passing through, V8 would run a full collection many times a second,
  // which costs `log` a third of its time.
  '--min-semi-space-size=16',
  '--initial-old-space-size=128',
  // When all cores are busy, a scavenge of a millisecond waits several more for its helper threads.
  '--no-parallel-scavenge',
];
