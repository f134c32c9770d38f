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

test('a gate forwards a request once per coordinator, and falls back or gives up after its timeout', () => {
  const [sent, outcomes] = [[], []];
  let nowMs = 0;
  const env = { monotonic: () => nowMs, send: (to, { items }) => sent.push(`${items.length} to ${to}`) };
  const gate = new Gate(env, CONFIG, { ledger: { endTurn() {} } });
  const take = (mayShare) =>
    gate.take({ id: 1, cost: 1, mayShare, claims: CLAIMS }, ({ outcome }) => outcomes.push(outcome));
  const tickAt = (ms) => {
    nowMs = ms;
    gate.tick();
    gate.endTurn();
    return outcomes.splice(0);
  };
  nowMs = 10_000;
  for (const mayShare of [true, false]) take(mayShare);
  for (const coordinator of ['n1', 'n1', 'n2']) {
    gate.follow(coordinator);
    gate.endTurn();
  }
  expect([10_100, 10_200, 10_400].map(tickAt)).toEqual([[], ['granted'], ['unavailable']]);
  expect([sent.splice(0), gate.status.isAlone]).toEqual([['2 to n1', '2 to n2'], true]);
  // An isolated gate probes the coordinator with one request per tick.
  for (let i = 0; i < 2; i++) take(true);
  gate.endTurn();
  expect([sent, outcomes]).toEqual([['1 to n2'], ['granted']]);
  gate.onMessage('n2', { kind: 'decided', items: [{ id: 0, outcome: 'denied', retryMs: 0 }] });
  expect(gate.status.isAlone).toBe(false);
});
