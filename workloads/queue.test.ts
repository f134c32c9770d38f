import { describe, expect, it } from 'vitest';
import type { Completion, Invocation } from '../src/index.ts';
import queue from './queue.ts';
import { checkHistory, runAgainst } from './testing/run-workload.ts';

/** A queue in memory; subclasses add bugs. */
class Queue {
  readonly inside: unknown[] = [];
  count = 0;

  put(value: unknown): void {
    this.inside.push(value);
  }

  take(): unknown {
    return this.inside.shift();
  }

  respond({ f, value }: Invocation): Completion {
    this.count++;
    if (f === 'enqueue') {
      this.put(value);
      return { type: 'ok', value };
    }
    const taken = this.take();
    return taken === undefined ? { type: 'fail', error: 'empty' } : { type: 'ok', value: taken };
  }
}

/** Acknowledges values that it does not keep. */
class Forgetful extends Queue {
  override put(value: unknown): void {
    if (this.count % 20 !== 0) super.put(value);
  }
}

/** Occasionally returns a value without removing it. */
class Repeating extends Queue {
  override take(): unknown {
    return this.count % 50 === 0 ? this.inside[0] : super.take();
  }
}

/** Once returns a value that was never enqueued. */
class InventsElements extends Queue {
  #hasInvented = false;

  override take(): unknown {
    if (this.#hasInvented || this.count < 700) return super.take();
    this.#hasInvented = true;
    return 1_000_000;
  }
}

function check(object: Queue) {
  return checkHistory(
    queue,
    runAgainst(queue, (op) => object.respond(op)),
  );
}

describe('the workload queue', () => {
  it('passes a correct queue, and drains it', () => {
    const object = new Queue();
    const { valid, results } = check(object);
    expect(object.inside).toEqual([]);
    expect(valid).toBe(true);
    expect(results['total-queue']!.stats!.acknowledged).toBeGreaterThan(800);
    // Some indeterminate dequeues removed a value.
    expect(results['total-queue']!.stats!.excused).toBeGreaterThan(0);
  });

  it('finds lost values', () => {
    const { results } = check(new Forgetful());
    expect(results['total-queue']).toMatchObject({ valid: false });
    expect(results['total-queue']!.anomalies[0]!.type).toBe('lost');
  });

  it('finds duplicate dequeues', () => {
    const { results } = check(new Repeating());
    expect(results['total-queue']!.anomalies[0]!.type).toBe('duplicated');
    expect(results.queue!.anomalies[0]!.type).toBe('duplicated');
  });

  it('finds values that were never enqueued', () => {
    const { results } = check(new InventsElements());
    expect(results['total-queue']!.anomalies.map(({ type }) => type)).toContain('unexpected');
  });
});
