/** Recognizes a single event of a simulated run that is about to exhaust the heap, which would abort Node. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Shares of the heap's limit. The rest is the margin for what is allocated between two checks. */
const FULL = 0.6;
const GROWTH = 0.25;

export class HeapGuard {
  #steps = -1;
  #fromBytes = 0;

  /** Called from within blocked code. Returns the live bytes if this event has filled the heap. */
  exhaustedBytes(steps: number): number | undefined {
    if (steps !== this.#steps) [this.#steps, this.#fromBytes] = [steps, usedBytes()];
    const limit = getHeapStatistics().heap_size_limit;
    const threshold = Math.max(FULL * limit, this.#fromBytes + GROWTH * limit);
    if (usedBytes() < threshold) return undefined;
    // Garbage is not the program's fault.
    collectGarbage();
    return usedBytes() < threshold ? undefined : usedBytes();
  }
}

function usedBytes(): number {
  return getHeapStatistics().used_heap_size;
}

function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  (runInNewContext('gc') as () => void)();
}
