/** A diagnosis rests on what calls do, and not on how they are spelled. The oracle rejects a false one. */
import { describe, expect, it } from 'vitest';
import { expectTrueDiagnosis } from '../../../../reports/testing/conclusion/true-diagnosis.ts';
import { isOtherCause } from './mechanism.ts';
import { ScriptedRun } from './testing/scripted-run.ts';

const SELECT = 'SELECT n FROM t WHERE id = 1';
const ADD = 'UPDATE t SET n = n + 7 WHERE id = 1';

/** Each script returns the type of its anomaly. */
const SCRIPTS = {
  'retained out-of-order'(run, { db, sql }) {
    const adds = [1, 2].map((n) => run.request('add', n).call(db, sql(SELECT), '0', 2));
    for (const [i, add] of adds.entries())
      add.call(db, sql(`UPDATE t SET n = ${i + 1} WHERE id = 1`), 'UPDATE 1', 3).end();
    run.request('read').call(db, sql(SELECT), '2').end();
    return 'read-too-low';
  },
  'applied repeated'(run, { db, sql }) {
    run.request('add', 7).loseReply(db, sql(ADD), 'UPDATE 1', 3).call(db, sql(ADD), 'UPDATE 1', 3).end();
    run.request('read').call(db, sql(SELECT), '14').end();
    return 'read-too-high';
  },
  'committed missing'(run, { db, sql }) {
    run.request('add', 7).call(db, 'BEGIN').call(db, sql(ADD), 'UPDATE 1', 3).call(db, 'ROLLBACK').end();
    run.request('read').call(db, sql(SELECT), '0').end();
    return 'read-too-low';
  },
  'durable missing'(run, { db, sql }) {
    run.request('add', 7).call(db, sql(ADD), 'UPDATE 1', 3).end();
    run.kill(db);
    run.request('read').call(db, sql(SELECT), '0').end();
    return 'read-too-low';
  },
  'resumed missing'(run, { db, sql }) {
    run.outsideWitness(() => run.request('add', 7).loseRequest(db, sql(ADD), 3).end('fail'));
    run.request('add', 1).end('fail');
    return 'unavailable';
  },
};

function prepared(text) {
  const values = [];
  return [text.replace(/\d+/g, (value) => `$${values.push(value)}`), ...values];
}

const SPELLINGS = {
  'a comment': { sql: (text) => `/* user's UPDATE */ ${text}` },
  'a line comment': { sql: (text) => `-- api\n${text}` },
  'prepared statements': { sql: prepared },
  'another name for the table': { sql: (text) => text.replace(/\bt\b/, '"read_cache"') },
  'other names for the nodes': { rename: (node) => ({ api: 'redis', db: 'worker' })[node] ?? node },
  MySQL: { db: 'mysql', sql: (text) => `# api\n${text}` },
};

function diagnosed(name, { db = 'db', sql = (text) => text, rename = (node) => node } = {}) {
  const run = new ScriptedRun();
  const type = SCRIPTS[name](run, { db, sql });
  run.actions = run.actions.map((each) => ({ ...each, node: rename(each.node), peer: rename(each.peer) }));
  return { diagnosis: run.diagnose(type), record: run.record() };
}

/** Leaves out the quotes and names, and the indices that depend on a protocol's handshake. */
function essence({ stage, defect, operation, events }) {
  const facts = events.map(
    ({ node, peer, text, resource, reply, action, at, asOf, since, until, shape, ...rest }) => rest,
  );
  return { cause: `${stage} ${defect}`, operation, facts };
}

describe.each(Object.keys(SCRIPTS))('the diagnosis "%s"', (name) => {
  it.each(Object.keys(SPELLINGS))('is the same with %s', (spelling) => {
    const plain = essence(diagnosed(name).diagnosis);
    expect(plain.cause).toBe(name);
    expect(essence(diagnosed(name, SPELLINGS[spelling]).diagnosis)).toEqual(plain);
  });

  it('differs from the others', () => {
    const isSame = (other) => !isOtherCause(diagnosed(name).diagnosis, diagnosed(other).diagnosis);
    expect(Object.keys(SCRIPTS).filter(isSame)).toEqual([name]);
  });
});

it.each([
  ['retained out-of-order', 'call', { reply: '5' }],
  ['retained out-of-order', 'call', { text: 'SELECT n FROM other' }],
  ['retained out-of-order', 'call', { site: 'app.js:3' }],
  ['retained out-of-order', 'call', { node: 'api2' }],
  ['retained out-of-order', 'call', { peer: 'redis' }],
  ['retained out-of-order', 'call', { fate: 'unanswered' }],
  ['applied repeated', 'call', { fate: 'undelivered' }],
  ['applied repeated', 'call', { fate: 'done' }],
  ['applied repeated', 'call', { obstacle: { peerCrash: 'kill' } }],
  ['applied repeated', 'call', { obstacle: { ending: 'refused' } }],
  ['committed missing', 'call', { fate: 'committed' }],
  ['committed missing', 'call', { fate: 'uncommitted' }],
  ['committed missing', 'response', { outcome: 'fail' }],
  ['durable missing', 'crash', { how: 'power' }],
  ['durable missing', 'crash', { atMs: 9 }],
  ['resumed missing', 'call', { fate: 'reply-lost' }],
])('the oracle rejects "%s" if its first %s has %j', (name, kind, falsehood) => {
  const { diagnosis, record } = diagnosed(name);
  Object.assign(
    diagnosis.events.find((event) => event.kind === kind),
    falsehood,
  );
  expect(() => expectTrueDiagnosis(diagnosis, record)).toThrow('is false');
});
