/**
 * What a real node is started with. Its heap is small and many buffers pass through it, for which V8 would
 * collect the whole heap many times a second: that was a third of the time of `log`.
 */
export const HEAP_FLAGS: readonly string[] = ['--min-semi-space-size=16', '--initial-old-space-size=128'];
