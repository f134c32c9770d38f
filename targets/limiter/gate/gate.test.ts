import { expect, test } from 'vitest';
import type { Message } from '../messages.ts';
import type { Decision } from '../requests.ts';
import { Gate, type GateEnv, PENDING_MAX } from './gate.ts';
import type { LedgerClient } from './ledger-client.ts';

const CONFIG = { leaseMs: 500, hotPermits: 1e9, firstNumber: 1, nodes: 3, driftRatio: 0, windowBuckets: 0 };
const CLAIMS = [{ key: 'k', limit: { kind: 'bucket', ratePerS: 10, burst: 10 } }] as const;

test('a gate sheds the requests beyond its queue limit, until the coordinator responds', () => {
  const sent: Message[] = [];
  const env = { monotonic: () => 0, send: (_: string, message: Message) => sent.push(message) };
  const gate = new Gate(env as unknown as GateEnv, CONFIG, { ledger: { endTurn() {} } as LedgerClient });
  const decisions: Decision[] = [];
  const take = (id: number) =>
    gate.take({ id, cost: 1, mayShare: false, claims: CLAIMS }, (d) => decisions.push(d));
  gate.follow('n1');
  for (let id = 0; id <= PENDING_MAX; id++) take(id);
  gate.endTurn();
  expect(decisions).toEqual([{ id: PENDING_MAX, outcome: 'unavailable', retryMs: 0 }]);
  const { items } = sent[0] as Extract<Message, { kind: 'decide' }>;
  expect(items.length).toBe(PENDING_MAX);

  gate.onMessage('n1', { kind: 'decided', items: [{ id: items[0]!.id, outcome: 'granted', retryMs: 0 }] });
  take(PENDING_MAX + 1);
  expect(decisions.slice(1)).toEqual([{ id: 0, outcome: 'granted', retryMs: 0 }]);
});
