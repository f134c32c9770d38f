/** `node:perf_hooks` in virtual time. */
import type * as Timers from 'node:timers';
import type { ProgramHost } from '../program-host.ts';
import { completed, unsupportedModule } from './unsupported.ts';

interface Entry {
  readonly name: string;
  readonly entryType: string;
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;
}

interface MeasureOptions {
  readonly start?: string | number;
  readonly end?: string | number | undefined;
  readonly duration?: number;
  readonly detail?: unknown;
}

type Utilization = Readonly<Record<'idle' | 'active' | 'utilization', number>>;
type Listener = (entry: Entry) => void;

/** There are no `gc` entries, because nothing is ever collected. */
const OBSERVABLE = ['gc', 'mark', 'measure'];

function entryList(all: () => readonly Entry[]) {
  const where = (test: (entry: Entry) => boolean): Entry[] =>
    all()
      .filter(test)
      .sort((a, b) => a.startTime - b.startTime);
  return {
    getEntries: () => where(() => true),
    getEntriesByType: (type: string) => where((each) => each.entryType === type),
    getEntriesByName: (name: string, type?: string) =>
      where((each) => each.name === name && each.entryType === (type ?? each.entryType)),
  };
}

function simulatedPerformance(host: ProgramHost, listeners: ReadonlySet<Listener>) {
  let entries: Entry[] = [];
  const marks = new Map<string, number>();
  const now = (): number => host.uptimeMs();
  const timeOrigin = host.wallMs() - now();
  const add = (entry: Entry): Entry => {
    entries.push(entry);
    for (const listener of listeners) listener(entry);
    return entry;
  };
  const clear = (type: string, name?: string): void => {
    entries = entries.filter((each) => each.entryType !== type || each.name !== (name ?? each.name));
  };
  const timeOf = (mark: string | number | undefined): number | undefined => {
    if (typeof mark !== 'string') return mark;
    if (marks.has(mark)) return marks.get(mark);
    throw new DOMException(`The "${mark}" performance mark has not been set`, 'SyntaxError');
  };
  return {
    ...entryList(() => entries),
    now,
    timeOrigin,
    nodeTiming: { name: 'node', entryType: 'node', startTime: 0, nodeStart: 0, loopStart: 0, loopExit: -1 },
    toJSON: () => ({ timeOrigin }),
    mark(name: string, { startTime = now(), detail = null } = {}): Entry {
      marks.set(name, startTime);
      return add({ name, entryType: 'mark', startTime, duration: 0, detail });
    },
    measure(name: string, from: string | MeasureOptions = {}, endMark?: string): Entry {
      const options: MeasureOptions = typeof from === 'object' ? from : { start: from };
      const { duration, detail = null } = options;
      const [start, given] = [timeOf(options.start), timeOf(endMark ?? options.end)];
      const end = given ?? (start !== undefined && duration !== undefined ? start + duration : now());
      const startTime = start ?? (duration === undefined ? 0 : end - duration);
      return add({ name, entryType: 'measure', startTime, duration: end - startTime, detail });
    },
    clearMarks(name?: string): void {
      if (name === undefined) marks.clear();
      else marks.delete(name);
      clear('mark', name);
    },
    clearMeasures: (name?: string) => clear('measure', name),
    markResourceTiming: () => {},
    clearResourceTimings: () => {},
    // Computation takes no virtual time.
    eventLoopUtilization(later?: Utilization, earlier?: Utilization): Utilization {
      const idle = earlier === undefined ? now() - (later?.idle ?? 0) : later!.idle - earlier.idle;
      return { idle, active: 0, utilization: 0 };
    },
  };
}

function observerClass(host: ProgramHost, listeners: Set<Listener>, recorded: () => Entry[]): unknown {
  const { setImmediate } = host.builtin<typeof Timers>('timers');
  return class PerformanceObserver {
    static readonly supportedEntryTypes = OBSERVABLE;
    readonly #callback: (list: object, observer: object) => void;
    readonly #types = new Set<string>();
    readonly #pending: Entry[] = [];

    constructor(callback: (list: object, observer: object) => void) {
      this.#callback = callback;
    }

    observe({
      type = '',
      entryTypes,
      buffered,
    }: {
      type?: string;
      entryTypes?: string[];
      buffered?: boolean;
    }): void {
      for (const each of entryTypes ?? [type]) {
        if (/^(dns|function|http2?|net|resource)$/.test(each))
          host.unsupported(`PerformanceObserver of "${each}" entries`);
        this.#types.add(each);
      }
      listeners.add(this.#onEntry);
      if (buffered) for (const entry of recorded()) if (entry.entryType === type) this.#onEntry(entry);
    }

    disconnect(): void {
      listeners.delete(this.#onEntry);
      this.#types.clear();
      this.takeRecords();
    }

    takeRecords(): Entry[] {
      return this.#pending.splice(0);
    }

    readonly #onEntry = (entry: Entry): void => {
      if (!this.#types.has(entry.entryType) || this.#pending.push(entry) > 1) return;
      setImmediate(() => {
        const entries = this.takeRecords();
        if (entries.length > 0)
          this.#callback(
            entryList(() => entries),
            this,
          );
      });
    };
  };
}

function perfHooks(host: ProgramHost): object {
  const { createHistogram } = process.getBuiltinModule('perf_hooks');
  const { setInterval, clearInterval } = host.builtin<typeof Timers>('timers');
  const listeners = new Set<Listener>();
  const performance = simulatedPerformance(host, listeners);

  /**
   * As in Node, it records the time between the ticks of a timer. A pause or a blocking call lengthens that.
   */
  function monitorEventLoopDelay({ resolution = 10 } = {}): object {
    const histogram = createHistogram();
    let timer: NodeJS.Timeout | undefined;
    const enable = (): boolean => {
      if (timer !== undefined) return false;
      let lastMs = host.uptimeMs();
      timer = setInterval(() => {
        const nowMs = host.uptimeMs();
        histogram.record(Math.max(1, Math.round((nowMs - lastMs) * 1e6)));
        lastMs = nowMs;
      }, resolution).unref();
      return true;
    };
    const disable = (): boolean => {
      const wasEnabled = timer !== undefined;
      clearInterval(timer);
      timer = undefined;
      return wasEnabled;
    };
    return Object.assign(histogram, { enable, disable });
  }

  return {
    ...unsupportedModule(host, 'perf_hooks'),
    performance: completed(host, 'performance', performance, () => globalThis.performance),
    PerformanceObserver: observerClass(host, listeners, performance.getEntries),
    eventLoopUtilization: performance.eventLoopUtilization,
    createHistogram(options?: object): object {
      const histogram = createHistogram(options);
      let lastMs: number | undefined;
      // The real method reads the real clock.
      const recordDelta = (): void => {
        const nowMs = host.uptimeMs();
        if (lastMs !== undefined) histogram.record(Math.max(1, Math.round((nowMs - lastMs) * 1e6)));
        lastMs = nowMs;
      };
      return Object.assign(histogram, { recordDelta });
    },
    monitorEventLoopDelay,
  };
}

export const PERFORMANCE_MODULES = { perf_hooks: perfHooks } as const;
