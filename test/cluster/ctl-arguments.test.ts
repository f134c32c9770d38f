/** The `ctl` of every bundled system rejects an invalid argument before it sends anything. */
import { expect, it } from 'vitest';
import { BadInputError, settingsInForce } from '../../src/index.ts';
import { sequence } from '../../targets/crdt/types/sequence.ts';

const FILE = Uint8Array.of(1);
const JOB = { id: 'a', task: 'work' };

it.each([
  ['raft', ['restore', FILE, { index: null }], 'index must be a non-negative integer, not null'],
  ['raft', ['restore', FILE, { index: '' }], 'index must be'],
  ['raft', ['restore', FILE, { index: [] }], 'index must be'],
  ['raft', ['restore', FILE, { index: -1 }], 'index must be'],
  ['raft', ['restore', FILE, { index: 1.5 }], 'index must be'],
  ['raft', ['restore', FILE, { timeMs: '2026-01-01T00:00:00Z' }], 'a Unix time in milliseconds'],
  ['raft', ['restore', FILE, { force: 'never' }], 'force must be true or false'],
  ['raft', ['restore', 'n1/backup-000001', { timeMS: 5 }], 'did you mean "timeMs"?'],
  ['raft', ['restore', FILE, null], 'options as a JSON object'],
  ['raft', ['restore', FILE, []], 'options as a JSON object'],
  ['raft', ['restore', FILE, '{index: 5}'], 'options as a JSON object'],
  ['raft', ['restore', FILE], 'file 1 of 1: not a raft backup'],
  ['raft', ['verify'], 'verify needs a backup'],
  ['raft', ['backup', 'monday'], 'an earlier backup must be a file'],
  ['raft', ['list', 'a', 'b'], 'AFTER must be a key that starts with PREFIX'],
  ['scheduler', ['cancel'], 'usage: cancel ID'],
  ['scheduler', ['cancel', 'a', 'b'], 'usage: cancel ID'],
  ['scheduler', ['unplan', { id: 'a' }], 'ID must be text'],
  ['scheduler', ['drain', ['n1']], 'NODE must be text'],
  ['scheduler', ['submit', JOB, { priority: 9 }], 'usage: submit JOB'],
  ['scheduler', ['submit', { ...JOB, priorty: 9 }], 'no field "priorty"'],
  ['scheduler', ['tenant', { name: 'a', slots: '4' }], 'slots must be a non-negative integer'],
  ['scheduler', ['drian', 'n1'], 'did you mean "drain"?'],
  ['lab', ['run', 1.5], 'SEED must be an integer, not 1.5'],
  ['lab', ['run', '9007199254740993'], 'SEED must be an integer, not 9007199254740993'],
  ['lab', ['report', 'n1', -1], 'NUMBER must be an integer from 0'],
  ['stream', ['savepoint', 'counter', { name: 'a' }], 'NAME must be text'],
  ['stream', ['add', 'k', null], 'AMOUNT must be a number'],
  ['cache', ['get', 'k', 0.5], 'STALE_MS must be an integer from 0'],
  ['limiter', ['bucket', 'k', 10, 1.5], 'burst must be a positive integer'],
  ['limiter', ['window', 'k', 10, 1000, -1], 'the cost must be a positive integer'],
  ['kv', ['put', 'k', 1, 'strng'], 'did you mean "strong"?'],
  ['crdt', ['increment', 'or-set', 'k', 1], 'unknown type for increment'],
  ['log', ['produce', 'topic', {}, 1], 'KEY must be text'],
])('%s %j', async (system, [f, ...value], message) => {
  const { default: target } = await import(`../../targets/${system}/system.ts`);
  const sent = [];
  const env = {
    ...{ id: 'ctl', nodes: ['n1', 'n2', 'n3'], settings: settingsInForce(target.settings) },
    ...{ now: () => 0, monotonic: () => 0, random: { int: () => 0 }, after: () => ({ cancel() {} }) },
    send: (_, each) => sent.push(each),
  };
  const client = target.operator(env, 'n1');
  const before = sent.length;
  const invoke = () => client.invoke({ f, value }, () => {});
  expect(invoke).toThrow(message);
  expect(invoke).toThrow(BadInputError);
  expect(sent.slice(before)).toEqual([]);
});

// The node checks crdt's numbers.
it('crdt does not take a blank index for 0', () => {
  expect(() => sequence.check(null, { f: 'remove', at: ' ' })).toThrow('takes a non-negative index');
});
