import { expect, it } from 'vitest';
import { Batcher } from './batcher.ts';
import type { Request } from './messages.ts';
import { reads, transaction } from './store/requests.ts';
import { readResponse } from './store/responses.ts';
import { Store } from './store/store.ts';
import { ManualEnv } from './testing/manual-env.ts';

/** A batcher whose requests a store serves when the test calls `respondToAll`. */
class Fixture {
  readonly env = new ManualEnv();
  readonly batcher = new Batcher(this.env, 'n1');
  readonly store = new Store();
  /** The counter value returned by each `add`, in response order. */
  readonly counted: unknown[] = [];

  add(then = () => {}): void {
    this.batcher.command(transaction({ do: [{ f: 'add', key: 'x', amount: 1 }] }), (response) => {
      this.counted.push(readResponse(response!).results[0]!.items[0]!.value);
      then();
    });
  }

  /** Responds to all sent requests and returns their number. */
  respondToAll(): number {
    this.env.advance(0);
    const { sent } = this.env;
    this.env.sent = [];
    for (const { message } of sent) {
      const { f, session, sequence, startIndex, body } = message as Request;
      const response = f === 'command' ? this.store.apply(body) : this.store.query(body);
      const rest = { attempt: 0, leader: 'n1', index: 1, startIndex };
      this.batcher.onReply('n1', { kind: 'reply', status: 'ok', session, sequence, ...rest, body: response });
    }
    return sent.length;
  }
}

it('sends the requests of a turn together, and batches all that arrive while both lanes are busy', () => {
  const fixture = new Fixture();
  for (let turn = 0; turn < 10; turn++) {
    for (let i = 0; i < 10; i++) fixture.add();
    fixture.env.advance(0);
  }
  expect(fixture.respondToAll()).toBe(2);
  expect(fixture.respondToAll()).toBe(1);
  expect(fixture.counted).toEqual(Array.from({ length: 100 }, (_, i) => i + 1));
});

it('batches the requests issued from the callbacks of one batch', () => {
  const fixture = new Fixture();
  for (let i = 0; i < 14; i++) fixture.add(() => fixture.add());
  fixture.respondToAll();
  expect(fixture.counted).toHaveLength(14);
  expect(fixture.respondToAll()).toBe(1);
  expect(fixture.counted).toHaveLength(28);
});

it('returns a separate status for each request of a batch', () => {
  const fixture = new Fixture();
  const statuses: string[] = [];
  const query = (body: Uint8Array) =>
    fixture.batcher.query(body, (response) => void statuses.push(readResponse(response!).status));
  for (let i = 0; i < 5; i++) query(reads([{ f: 'get', key: 'x' }]));
  query(reads([{ f: 'get', key: 'x', revision: 7 }]));
  query(Uint8Array.of(99));
  query(reads([{ f: 'get', key: 'x' }]));
  fixture.respondToAll();
  expect(statuses).toEqual(['ok', 'ok', 'ok', 'ok', 'ok', 'future', 'malformed', 'ok']);
});
