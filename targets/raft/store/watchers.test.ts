import { expect, it } from 'vitest';
import { WATCH_MS } from '../messages.ts';
import { ManualEnv } from '../testing/manual-env.ts';
import { changes, transaction } from './requests.ts';
import { readEvents } from './responses.ts';
import { Store } from './store.ts';
import { Watchers } from './watchers.ts';

class Fixture {
  readonly env = new ManualEnv();
  readonly store = new Store({ retainedRevisions: 2 });
  hasLeader = true;
  isLoading = false;
  readonly watchers = new Watchers(this.store, this.env, {
    hasLeader: () => this.hasLeader,
    isLoading: () => this.isLoading,
  });
  readonly responses: string[] = [];

  watch(key: string, revision: number): void {
    this.watchers.add(changes({ revision, from: key, to: `${key}\0` }), (response) => {
      if (response === null) this.responses.push('rejected');
      else {
        const { status, next, events } = readEvents(response);
        this.responses.push(`${status} ${events.map((event) => event.revision).join(' ')} next ${next}`);
      }
    });
  }

  put(...keys: readonly string[]): void {
    for (const key of keys) this.store.apply(transaction({ do: [{ f: 'put', key, value: 1 }] }));
    this.watchers.onTurnEnd();
  }
}

it('notifies a watcher of changes to its range at the end of the turn', () => {
  const fixture = new Fixture();
  fixture.watch('a', 1);
  fixture.put('b');
  expect(fixture.responses).toEqual([]);
  fixture.put('b', 'a');
  expect(fixture.responses).toEqual(['ok 3 next 4']);
  fixture.watch('a', 3);
  expect(fixture.responses).toEqual(['ok 3 next 4', 'ok 3 next 4']);
});

it('reports progress when the long poll times out, or rejects if there is no leader', () => {
  const fixture = new Fixture();
  fixture.watch('a', 1);
  fixture.put('b');
  fixture.env.advance(WATCH_MS);
  fixture.watch('a', 2);
  fixture.hasLeader = false;
  fixture.env.advance(WATCH_MS);
  expect(fixture.responses).toEqual(['ok  next 2', 'rejected']);
  expect(fixture.watchers.count).toBe(0);
});

it('reports immediately that the start revision is compacted', () => {
  const fixture = new Fixture();
  fixture.put('b', 'b', 'b', 'b');
  fixture.watch('a', 1);
  expect(fixture.responses).toEqual(['compacted  next 2']);
});

it('sends no part of a revision while a snapshot is being loaded', () => {
  const source = new Store({ partBytes: 1 });
  source.apply(transaction({ do: ['a', 'b'].map((key) => ({ f: 'put', key, value: 1 })) }));
  const fixture = new Fixture();
  fixture.watch('b', 1);
  fixture.isLoading = true;
  const capture = source.capture(1, 0);
  for (let part = capture.next(); part !== null; part = capture.next()) {
    fixture.store.restore(part);
    fixture.watchers.onTurnEnd();
  }
  fixture.isLoading = false;
  fixture.watchers.onTurnEnd();
  expect(fixture.responses).toEqual(['ok 1 next 2']);
});
