/**
 * The client for the `queue` workload: one key per value. A dequeue reads the first key and deletes it
 * conditionally. After a conflict it picks at random among more and more of the first keys: if all clients
 * kept competing for one, each round would have a single winner, and the others would starve.
 */
import type { ClientFactory, Env } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { commandStep, OK, ok, queryStep, type Step, storeClient } from './store-client.ts';

const PREFIX = 'queue/';
const WIDENING = 4;
const CHOICES_MAX = 64;

function take(env: Env<Message>, limit: number): Step {
  return queryStep([{ f: 'range', prefix: PREFIX, limit }], ({ results }) => {
    const { items } = results[0]!;
    if (items.length === 0) return { type: 'fail', error: 'empty' };
    const { key, created, value } = items.length === 1 ? items[0]! : env.random.pick(items);
    const wider = Math.min(WIDENING * limit, CHOICES_MAX);
    return commandStep(
      { if: [{ key, what: 'created', is: '=', to: created }], do: [{ f: 'delete', key }] },
      ({ succeeded }) => (succeeded ? ok(value) : take(env, wider)),
    );
  });
}

export const queueClient: ClientFactory<Message> = (env, node) =>
  storeClient(({ f, value }) => {
    if (f === 'dequeue') return take(env, 1);
    if (f !== 'enqueue') return null;
    return commandStep({ do: [{ f: 'put', key: PREFIX + value, value }] }, () => OK);
  })(env, node);
