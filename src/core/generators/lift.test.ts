/** Values, functions, lists and user-defined objects as generators. */
import { describe, expect, it } from 'vitest';
import type { Context } from '../context.ts';
import { FaultlineError } from '../errors.ts';
import type { Generator, GeneratorLike } from '../generator.ts';
import { afterEvent, nextOp } from './ask.ts';
import { limit } from './limit.ts';
import { type Ending, play } from './play.ts';
import { repeat } from './repeat.ts';
import { clients } from './routing.ts';
import { contextWithBusy, ended, rows } from './testing.ts';
import { untilOk } from './until-ok.ts';

const write = { f: 'write', value: 2 };

function values(generator: GeneratorLike): unknown[] {
  return rows(play(clients(generator)), ['value']).flat();
}

describe('null', () => {
  it('does nothing', () => {
    expect(play(null).length).toBe(0);
    expect(nextOp(null, contextWithBusy([]))).toBe(null);
  });
});

describe('an invocation', () => {
  it('is emitted once, immediately', () => {
    expect(rows(play(clients(write)), ['timeNs', 'f', 'value'])).toEqual([[0, 'write', 2]]);
  });

  it('keeps its key', () => {
    expect(rows(play(clients({ f: 'read', key: 'k' })), ['f', 'key', 'value'])).toEqual([
      ['read', 'k', undefined],
    ]);
  });

  it('runs on all threads concurrently when repeated', () => {
    const made = rows(play(clients(repeat(write, 6))), ['timeNs']).flat();
    expect(made).toEqual([0, 0, 10, 10, 20, 20]);
  });

  it('waits while every thread is busy', () => {
    const context = contextWithBusy([0, 1, -1]);
    expect(nextOp(write, context)).toBe('pending');
  });
});

describe('a list', () => {
  it('yields its elements in order, at any nesting depth', () => {
    const value = (n: number) => ({ f: 'v', value: n });
    expect(values([value(1), value(2), value(3)])).toEqual([1, 2, 3]);
    expect(values([[value(1), null, value(2)], [[value(3)], [], value(4)], value(5)])).toEqual([
      1, 2, 3, 4, 5,
    ]);
    expect(values([])).toEqual([]);
  });

  it('does not retry a read whose response was too large', () => {
    const end = (): Ending => ({ type: 'info', error: 'response-too-large', latencyNs: 10 });
    const reads = Array(9).fill({ f: 'read' });
    const history = play(clients(untilOk(reads)), { end });
    expect([...history].map(({ type }) => type)).toEqual(['invoke', 'invoke', 'info', 'info']);
  });

  it('sends events only to its first element', () => {
    const types = ['fail', 'fail', 'ok', 'ok', 'info'] as const;
    let completions = 0;
    const end = (): Ending => ended(types[completions++]!);
    const history = play(clients([untilOk(repeat({ f: 'read' })), { f: 'done' }]), { end });
    expect([...history].map((op) => [op.timeNs, op.f, op.type])).toEqual([
      [0, 'read', 'invoke'],
      [0, 'read', 'invoke'],
      [10, 'read', 'fail'],
      [10, 'read', 'fail'],
      [10, 'read', 'invoke'],
      [10, 'read', 'invoke'],
      [20, 'read', 'ok'],
      [20, 'read', 'ok'],
      [20, 'done', 'invoke'],
      [30, 'done', 'info'],
    ]);
  });

  it('skips 100,000 exhausted elements without overflowing the stack', () => {
    const empty = () => null;
    const many = Array.from({ length: 100_000 }, () => empty);
    expect(values([...many, { f: 'v', value: 'last' }])).toEqual(['last']);
  });
});

describe('a function', () => {
  it('ends with null', () => {
    expect(values(() => null)).toEqual([]);
  });

  it('is called for each operation', () => {
    const made = values(limit(50, ({ random }) => ({ f: 'write', value: random.int(10) }))) as number[];
    expect(made).toHaveLength(50);
    expect(new Set(made).size).toBeGreaterThan(5);
  });

  it('is called again only when its last result is exhausted', () => {
    const three = ({ timeNs }: Context) => limit(3, repeat({ f: 'write', value: timeNs }));
    expect(values(limit(9, three))).toEqual([0, 0, 0, 10, 10, 10, 30, 30, 30]);
  });

  it('throws instead of looping forever if it returns only empty generators', () => {
    expect(() => play(() => [])).toThrow(FaultlineError);
    expect(() => play(() => [])).toThrow(/never got an operation/);
  });
});

describe('a user-defined generator', () => {
  /** Counts completions, and may be followed by anything: here by a plain invocation. */
  function counting(completions: number): Generator {
    return {
      op(context) {
        if (completions === 2) return nextOp({ f: 'report', value: completions }, context);
        const answer = nextOp({ f: 'tick' }, context);
        return Array.isArray(answer) ? [answer[0], counting(completions)] : answer;
      },
      update: (_, { op }) => counting(op.type === 'ok' ? completions + 1 : completions),
    };
  }

  it('is polled and receives events', () => {
    const made = rows(play(clients(limit(5, counting(0)), null), { concurrency: 1 }), ['timeNs', 'f'], 1);
    expect(made).toEqual([
      [0, 'tick'],
      [10, 'tick'],
      [20, 'report'],
    ]);
  });

  it('can be updated through `afterEvent`', () => {
    const op = { index: 0, type: 'ok', process: 0, f: 'tick', value: null, timeNs: 5 } as const;
    const next = afterEvent(counting(1), contextWithBusy([]), { op, thread: 0 });
    const answer = nextOp(next, contextWithBusy([]));
    expect(Array.isArray(answer) && answer[0].f).toBe('report');
  });

  it('is named in the error if it throws', () => {
    const breaksAtOnce: Generator = { op: () => explode('boom'), update: () => breaksAtOnce };
    expect(() => play(breaksAtOnce)).toThrow('The generator threw when asked for an operation: boom');
    const breaksLater: Generator = {
      op: (context) => nextOp([write, write], context),
      update: () => explode('bang'),
    };
    const repeated = repeat(breaksLater);
    expect(() => play(clients(repeated))).toThrow('The generator threw when updated with an event: bang');
  });
});

function explode(message: string): never {
  throw new Error(message);
}
