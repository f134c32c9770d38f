/**
 * The precedence graph that reads imply: each element precedes the next one in a read. An order consistent
 * with all reads exists iff the graph is acyclic. Each adjacent pair is stored once, with the first read that
 * shows it, so the cost is linear in the size of the reads.
 */
import { NONE } from '../../src/index.ts';
import { ElementCodes } from '../lib/element-codes.ts';

/** A read shows one element before another. */
export interface Before {
  readonly first: unknown;
  readonly second: unknown;
  /** The invocation of the read. */
  readonly read: number;
}

export class Precedence {
  readonly #codes = new ElementCodes();
  /** By element code: its immediate successors, each with the first read that shows the pair. */
  readonly #next: Map<number, number>[] = [];
  /** By code: the last read that contained it. */
  readonly #observedBy: number[] = [];
  /** Reads that contain an element twice. Their order is not transitive. */
  readonly #withDuplicates = new Set<number>();

  get size(): number {
    return this.#codes.size;
  }

  /** Returns an element that the read contains twice, if any. */
  read(elements: readonly unknown[], read: number): unknown {
    let before = NONE;
    let twice: unknown;
    for (const element of elements) {
      const code = this.#codes.code(element);
      if (code === this.#next.length) this.#next.push(new Map());
      if (this.#observedBy[code] === read) twice ??= element;
      this.#observedBy[code] = read;
      if (before !== NONE && before !== code && !this.#next[before]!.has(code))
        this.#next[before]!.set(code, read);
      before = code;
    }
    if (twice !== undefined) this.#withDuplicates.add(read);
    return twice;
  }

  /** A short cycle of elements, each preceding the next. */
  cycle(): readonly Before[] | undefined {
    const start = this.#elementOnCycle();
    return start === NONE ? undefined : this.#joined(this.#shortestFrom(start));
  }

  /** Depth-first search with an explicit stack, because lists can be longer than the call stack is deep. */
  #elementOnCycle(): number {
    const isDone = new Uint8Array(this.size);
    const isOnPath = new Uint8Array(this.size);
    for (let root = 0; root < this.size; root++) {
      if (isDone[root] === 1) continue;
      const path = [{ code: root, rest: this.#next[root]!.keys() }];
      isOnPath[root] = 1;
      while (path.length > 0) {
        const { code, rest } = path.at(-1)!;
        const { done, value: next } = rest.next();
        if (done) {
          isOnPath[code] = 0;
          isDone[code] = 1;
          path.pop();
        } else if (isOnPath[next] === 1) return next;
        else if (isDone[next] === 0) {
          isOnPath[next] = 1;
          path.push({ code: next, rest: this.#next[next]!.keys() });
        }
      }
    }
    return NONE;
  }

  /** Breadth-first search back to the start. */
  #shortestFrom(start: number): readonly Before[] {
    const cameFrom = new Map<number, number>();
    const queue = [start];
    for (const code of queue) {
      for (const next of this.#next[code]!.keys()) {
        if (next !== start && cameFrom.has(next)) continue;
        cameFrom.set(next, code);
        if (next === start) return this.#pathTo(start, cameFrom);
        queue.push(next);
      }
    }
    throw new Error('an element on a cycle comes back to itself');
  }

  #pathTo(start: number, cameFrom: ReadonlyMap<number, number>): readonly Before[] {
    const path: Before[] = [];
    let code = start;
    do {
      const before = cameFrom.get(code)!;
      const [first, second] = [this.#codes.values[before], this.#codes.values[code]];
      path.unshift({ first, second, read: this.#next[before]!.get(code)! });
      code = before;
    } while (code !== start);
    return path;
  }

  /** Merges consecutive steps from the same read. */
  #joined(path: readonly Before[]): readonly Before[] {
    const steps: Before[] = [];
    for (const each of path) {
      const last = steps.at(-1);
      if (last?.read === each.read && !this.#withDuplicates.has(each.read))
        steps[steps.length - 1] = { ...last, second: each.second };
      else steps.push(each);
    }
    return steps;
  }
}
