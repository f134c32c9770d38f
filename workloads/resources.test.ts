import { describe, expect, it } from 'vitest';
import { planOf } from '../src/core/plan.ts';
import { clients, limit, play, stagger } from '../src/index.ts';
import resources from './resources.ts';
import { checkHistory, OPTIONS, runAgainst } from './testing/run-workload.ts';

const NOTES = {
  name: '/notes',
  fields: ['title', 'text'],
  updatedFields: ['title', 'text'],
  uniqueFields: ['title'],
  hasPartialUpdate: true,
  hasConditionalUpdate: false,
  hasUpsert: false,
  hasIdempotencyKey: true,
  hasRead: true,
  hasDelete: true,
  hasList: true,
  accept: [],
};

/** A correct table, unless `isForgotten` selects creates that it acknowledges and drops. */
function table(isForgotten = (_key) => false) {
  const rows = new Map();
  return ({ f, key, value }) => {
    const id = String(key);
    const ok = (more = {}) => ({ type: 'ok', value: { ...value, id, ...more } });
    if (f === 'list')
      return ok({ isComplete: true, records: [...rows].map(([id, fields]) => ({ id, fields })) });
    if (f === 'read') return ok({ fields: rows.get(id) ?? null });
    if (f === 'create') {
      if (rows.has(id) || isForgotten(key)) return ok();
      if ([...rows.values()].some(({ title }) => title === value.fields.title))
        return { type: 'fail', error: 'precondition-failed' };
    } else if (!rows.has(id)) return { type: 'fail', error: 'key-does-not-exist' };
    if (f === 'delete') rows.delete(id);
    else rows.set(id, { ...rows.get(id), ...value.fields });
    return ok();
  };
}

function run(changes = {}, respond = table()) {
  const options = { ...OPTIONS, opCount: 600, passesHistory: true, resources: [{ ...NOTES, ...changes }] };
  const history = runAgainst(resources, respond, options);
  const invoked = (name) => [...history].filter(({ type, f }) => type === 'invoke' && f === name);
  return { history, invoked, ...checkHistory(resources, history, options) };
}

it.each([{}, { hasPartialUpdate: false }, { hasRead: false }, { hasList: false }, { updatedFields: [] }])(
  'passes a correct table with %j',
  (changes) => expect(run(changes).valid).toBe(true),
);

it('finds lost creates without a list', () => {
  const { results } = run(
    { hasList: false },
    table((key) => key % 5 === 0),
  );
  expect(results.resources.anomalies.map(({ type }) => type)).toContain('lost-create');
});

it('sends only the operations that a resource has', () => {
  const { history } = run({ updatedFields: [], hasDelete: false, hasRead: false });
  expect(new Set(history.fs)).toEqual(new Set(['create', 'list']));
});

it('changes no record whose create is retried or contests a value', () => {
  const { invoked } = run();
  const creates = invoked('create');
  const retried = creates.filter((op, i) => creates.findIndex(({ key }) => key === op.key) < i);
  const contesting = creates.filter(({ value }) => value.contested === 'title');
  const changed = new Set([...invoked('update'), ...invoked('delete')].map(({ key }) => key));
  expect(Math.min(retried.length, contesting.length, changed.size)).toBeGreaterThan(0);
  expect([...retried, ...contesting].filter(({ key }) => changed.has(key))).toEqual([]);
});

it('does not update a record that it deletes if an update would create that record again', () => {
  const { invoked } = run({ hasUpsert: true });
  const deleted = new Set(invoked('delete').map(({ key }) => key));
  expect(deleted.size).toBeGreaterThan(0);
  expect(invoked('update').filter(({ key }) => deleted.has(key))).toEqual([]);
});

it('gives a lagging list time to catch up, also in a shrunk plan', () => {
  const { ops } = planOf(run({ accept: ['lagging-lists'] }).history, OPTIONS.concurrency);
  expect(resources.isFair(ops, 1)).toBe(true);
  expect(
    resources.isFair(
      ops.map((op) => ({ ...op, timeNs: op.timeNs / 2 })),
      1,
    ),
  ).toBe(false);
});

describe.each([[[]], [['lagging-lists']]])('a list beyond its known limit, under %j,', (accept) => {
  /** Only the lists after the load succeed, so that no earlier one proves anything. */
  function runWithList(shown) {
    const respond = table();
    let hasLoadEnded = false;
    return run({ accept }, (op) => {
      const { type, value, error } = respond(op);
      if (op.f !== 'list') return { type, value, error };
      hasLoadEnded ||= op.value.isFinal;
      if (!hasLoadEnded) return { type: 'fail', error: 'txn-conflict' };
      const records = shown(value.records);
      return { type, value: { ...value, records, possibleLimit: records.length } };
    });
  }

  it('must not lose a record', () => {
    const { results, history } = runWithList((records) => records.slice(1));
    expect(results.resources.anomalies.map(({ type }) => type)).toEqual(['list-disagrees']);
    expect(resources.isFair(planOf(history, OPTIONS.concurrency).ops, 1)).toBe(true);
  });

  it('may be cut at either end', () => {
    for (const cut of [(records) => records.slice(0, 9), (records) => records.slice(-9)]) {
      const { valid, results } = runWithList(cut);
      expect([valid, results.resources.warnings]).toEqual([true, [expect.stringContaining('more than 9')]]);
    }
  });

  it('needs no further records if it lacks none', () => {
    const { valid, results, invoked } = runWithList((records) => records);
    expect([valid, results.resources.warnings]).toEqual([true, undefined]);
    expect(invoked('list').at(-1).value.isFinal).toBe(true);
  });
});

describe('a burst', () => {
  /** The writes of a burst against a correct table, by record, with the operations in flight at each. */
  function burstWrites(latencyNs, shapes) {
    const options = { ...OPTIONS, concurrency: 64, burstOpCount: 300, resources: shapes };
    const respond = table();
    const load = clients(stagger(500_000, limit(300, resources.generator(options))));
    const history = play(load, { concurrency: 64, seed: 1, end: (op) => ({ ...respond(op), latencyNs }) });
    const writes = new Map();
    let inFlight = 0;
    for (const { type, f, key, value, timeNs } of history) {
      inFlight += type === 'invoke' ? 1 : -1;
      if (type === 'invoke' && (f === 'update' || f === 'delete'))
        writes.set(key, [...(writes.get(key) ?? []), { f, value, inFlight, timeNs }]);
    }
    return [...writes.values()];
  }

  it.each([1e6, 100e6, 2e9])('sends pairs of conflicting writes to an idle server that takes %i ns', (ns) => {
    const shapes = [NOTES, { ...NOTES, name: '/tasks', hasConditionalUpdate: true }];
    const duels = burstWrites(ns, shapes)
      .filter((each) => each.length === 2 && each[1].inFlight >= 2 && each[1].inFlight <= 3)
      .map((each) =>
        [each[0].value.resource, ...each.map(({ f, value }) => (value.isConditional ? 'if' : f)).sort()].join(
          ' ',
        ),
      );
    expect([...new Set(duels)].sort()).toEqual([
      '/notes delete update',
      '/notes update update',
      '/tasks delete update',
      '/tasks if if',
      '/tasks update update',
    ]);
  });

  it.each([100e6, 2e9])('spreads an update and a delete over the %i ns that a write takes', (ns) => {
    const duels = burstWrites(ns, [NOTES]).filter((each) => each.length === 2 && each[1].inFlight <= 3);
    const quarters = (isMixed) => {
      const pairs = duels.filter(([first, second]) => (first.f !== second.f) === isMixed);
      return new Set(pairs.map(([first, second]) => Math.floor((4 * (second.timeNs - first.timeNs)) / ns)));
    };
    expect(quarters(true)).toEqual(new Set([0, 1, 2, 3]));
    expect(quarters(false)).toEqual(new Set([0]));
  });
});
