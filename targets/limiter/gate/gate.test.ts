import { expect, test } from 'vitest';
import type { Message } from '../messages.ts';
import type { Decision } from '../requests.ts';
import { Gate, type GateEnv, PENDING_MAX } from './gate.ts';

const CONFIG = { leaseMs: 500, hotPermits: 1e9, firstNumber: 1, nodes: 3, driftRatio: 0, windowBuckets: 0 };
const CLAIMS = [{ key: 'k', limit: { kind: 'bucket', ratePerS: 10, burst: 10 } }] as const;

test('a gate sheds the requests beyond its queue limit, until the coordinator responds', () => {
  const sent: Message[] = [];
  const env = { monotonic: () => 0, send: (_: string, message: Message) => sent.push(message) };
  const gate = new Gate(env as unknown as GateEnv, CONFIG);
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
  const env = {
    monotonic: () => nowMs,
    send: (to, { items }) => sent.push(`${items.length} to ${to}`),
    log() {},
  };
  const gate = new Gate(env, CONFIG);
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
  for (const mayShare of [true, true, false]) take(mayShare);
  gate.endTurn();
  expect([sent.splice(0), outcomes]).toEqual([['1 to n2'], ['granted', 'unavailable']]);
  gate.onMessage('n2', { kind: 'decided', items: [{ id: 0, outcome: 'denied', retryMs: 0 }] });
  expect(gate.status.isAlone).toBe(false);
  // The coordinator that has returned gets a burst in growing parts.
  for (let i = 0; i < 100; i++) take(false);
  gate.endTurn();
  expect([tickAt(10_450), sent]).toEqual([
    ['granted', 'unavailable'],
    ['8 to n2', '16 to n2'],
  ]);
});

test('a gate rejects the operations that it has not sent while the ledger is silent', () => {
  const [sent, outcomes] = [[], []];
  let nowMs = 0;
  const send = (_, { message }) => sent.push(message);
  const gate = new Gate({ id: 'n1', monotonic: () => nowMs, send, after() {}, log() {} }, CONFIG);
  const submit = (hold) => {
    gate.submit({ kind: 'release', key: 'k', hold }, ({ outcome }) => outcomes.push(`${hold} ${outcome}`));
    gate.endTurn();
  };
  for (const hold of ['sent', 'queued']) submit(hold);
  nowMs = 1000;
  gate.tick();
  submit('late');
  expect([outcomes, gate.status.ledgerBreakerState]).toEqual([['queued unavailable', 'late unavailable'], 2]);
  gate.onMessage('n1', {
    kind: 'raft',
    message: { ...sent[0], kind: 'reply', status: 'ok', body: Uint8Array.of(0) },
  });
  submit('next');
  expect([sent.length, gate.status.ledgerBreakerState]).toEqual([2, 1]);
});
