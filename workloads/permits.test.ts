import { describe, expect, it } from 'vitest';
import { rateBound } from '../checkers/rate-bound/index.ts';
import {
  type ClientSeat,
  type Completion,
  clients,
  type Ending,
  type Invocation,
  type Key,
  limit,
  mergeVerdicts,
  play,
  stagger,
  type WorkloadOptions,
} from '../src/index.ts';
import { scaled } from '../test/tiers.ts';
import permits from './permits.ts';

const OPTIONS: WorkloadOptions = { concurrency: 10, nodeCount: 5, opsPerKey: 100, keyCount: 0, recoveryS: 1 };
const FAULTLESS = { faults: [], stepsMax: 1_000_000 };
const REQUESTS = scaled(1500, 3000);

interface TakeValue {
  readonly permits: number;
  readonly ratePerS?: number;
  readonly burst?: number;
  readonly limit?: number;
  readonly windowMs?: number;
}

/** Records every grant and decides by the definition; subclasses add bugs. */
class Buckets {
  readonly grants = new Map<Key, { permits: number; atNs: number }[]>();

  level(key: Key, { ratePerS = 0, burst = 0, limit = 0, windowMs = 0 }: TakeValue, nowNs: number): number {
    const grants = this.grants.get(key) ?? [];
    if (windowMs > 0) {
      const recent = grants.filter(({ atNs }) => nowNs - atNs < windowMs * 1e6);
      return recent.reduce((left, { permits }) => left - permits, limit);
    }
    let level = burst;
    let lastNs = 0;
    for (const { permits, atNs } of [...grants, { permits: 0, atNs: nowNs }]) {
      level = Math.min(burst, level + (ratePerS * (atNs - lastNs)) / 1e9) - permits;
      lastNs = atNs;
    }
    return level;
  }

  take({ key = 0, value }: Invocation, nowNs: number): number {
    const request = value as TakeValue;
    const granted = request.permits <= this.level(key, request, nowNs) ? request.permits : 0;
    if (granted > 0)
      this.grants.set(key, [...(this.grants.get(key) ?? []), { permits: granted, atNs: nowNs }]);
    return granted;
  }
}

/** Occasionally forgets its grants, like a node that restarts without its state. */
class Forgetful extends Buckets {
  #count = 0;

  override take(op: Invocation, nowNs: number): number {
    if (++this.#count % 100 === 0) this.grants.clear();
    return super.take(op, nowNs);
  }
}

/** Two nodes, each with a bucket of its own. */
class Uncoordinated extends Buckets {
  readonly #other = new Buckets();
  #count = 0;

  override take(op: Invocation, nowNs: number): number {
    return ++this.#count % 2 === 0 ? super.take(op, nowNs) : this.#other.take(op, nowNs);
  }
}

class DeniesLargeRequests extends Buckets {
  override take(op: Invocation, nowNs: number): number {
    return (op.value as TakeValue).permits === 1 ? super.take(op, nowNs) : 0;
  }
}

function history(buckets: Buckets, endings: 'all-answered' | 'some-lost' = 'some-lost') {
  const end = (op: Invocation, { timeNs }: ClientSeat): Ending => {
    const granted = buckets.take(op, timeNs);
    const lost = endings === 'some-lost' && timeNs % 17 === 0;
    const completion: Completion = lost ? { type: 'info', error: 'timeout' } : { type: 'ok', value: granted };
    return { ...completion, latencyNs: 1_000_000 };
  };
  const load = stagger(5e6, limit(REQUESTS, permits.generator(OPTIONS)));
  return play(clients(load), { concurrency: 10, nodes: ['n1', 'n2'], seed: 3, end });
}

function verdict(buckets: Buckets) {
  const checked = permits.checkers(OPTIONS).map((checker) => checker.check(history(buckets), FAULTLESS));
  return { valid: mergeVerdicts(checked.map(({ valid }) => valid)), rate: checked[0]! };
}

describe('permits', () => {
  it('passes token buckets, with or without lost responses', () => {
    const { valid, rate } = verdict(new Buckets());
    expect(rate.summary).toMatch(new RegExp(`^${REQUESTS} requests to 4 limiters: never more granted`));
    expect(valid).toBe(true);
    const exact = rateBound({ exact: true }).check(history(new Buckets(), 'all-answered'), FAULTLESS);
    expect(exact.valid, exact.summary).toBe(true);
  });

  it('empties its buckets, so that there are denials to check', () => {
    const { stats } = verdict(new Buckets()).rate;
    const { asked, granted } = stats as { asked: number; granted: number };
    expect(granted).toBeLessThan(0.8 * asked);
    expect(granted).toBeGreaterThan(0.1 * asked);
  });

  it.each([
    ['forgets what it granted', new Forgetful()],
    ['has a bucket in each of two nodes', new Uncoordinated()],
  ])('finds a limiter that %s', (_, buckets) => {
    const { valid, rate } = verdict(buckets);
    expect(valid).toBe(false);
    expect(new Set(rate.anomalies.map(({ type }) => type))).toEqual(new Set(['over-granted']));
  });

  it('finds needless denials, if denials are checked', () => {
    const denials = history(new DeniesLargeRequests(), 'all-answered');
    expect(rateBound().check(denials, FAULTLESS).valid).toBe(true);
    expect(rateBound({ exact: true }).check(denials, FAULTLESS).valid).toBe(false);
  });
});
