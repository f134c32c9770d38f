import fc from 'fast-check';
import { beforeEach, expect, it } from 'vitest';
import { scaled } from '../../../../test/tiers.ts';
import { checked, mockSession, skipPauses } from './testing/mock-session.ts';
import { SIDE_EFFECT_STYLES, SideEffectApi } from './testing/side-effect-api.ts';

beforeEach(skipPauses);

function checkOf({ respond }, given = {}) {
  const entry = { example: { label: 'a' }, ...given };
  return checked({ '/cards': entry, '/decks': entry }, respond, { skipsPages: true });
}

it('fails if and only if a write has changed an existing record, and names what that had', async () => {
  const styles = fc.record(
    Object.fromEntries(
      Object.entries(SIDE_EFFECT_STYLES).map(([name, all]) => [name, fc.constantFrom(...all)]),
    ),
  );
  const property = fc.asyncProperty(styles, fc.nat(3), async (drawn, calm) => {
    const style = calm === 0 ? { ...drawn, effect: 'none' } : drawn;
    const api = new SideEffectApi(style);
    const { problem, mayHaveOverwritten } = await checkOf(api);
    if (style.effect === 'none') return void expect(problem).toBeUndefined();
    const [[field, value]] = Object.entries(api.harm.values);
    const change = style.effect === 'purge' ? 'is gone' : `has changed in ${field};`;
    expect(mayHaveOverwritten).toBe(true);
    expect(problem).toContain(`the record ${api.harm.id} of ${style.victim} ${change}`);
    expect(problem).toContain(`"${field}": ${JSON.stringify(value)}`);
    // A purge also moves the positions of the other records.
    if (style.effect !== 'purge') expect(problem.match(/^the record/gm)).toHaveLength(1);
  });
  await fc.assert(property, { numRuns: scaled(30, 600), endOnFailure: true });
});

it('stops after its first two creates if they change a record of a later resource', async () => {
  const api = new SideEffectApi({ effect: 'flag', victim: '/decks' });
  expect((await checkOf(api)).problem).toContain('/decks: { example: …, mayChange: [isMain] }');
  expect(api.laterWrites).toBe(1);
});

it.each([
  ['flag', ['isMain'], true],
  ['purge', true, true],
  ['stock', ['isMain'], false],
  ['purge', ['isMain'], false],
])('the side effect %s with "mayChange: %j" passes: %s', async (effect, mayChange, passes) => {
  const { problem } = await checkOf(new SideEffectApi({ effect }), { mayChange });
  expect(problem === undefined).toBe(passes);
});

/** One collection, in which `derived` adds fields to the first record once the check has written. */
function checkWith(first, derived) {
  const api = new SideEffectApi();
  let written = '';
  const respond = (request) => {
    if (request.method === 'POST') written = request.body.label;
    const [status, body] = api.respond(request);
    const extend = (row) => (row.id === 1 ? { ...row, ...first, ...(written && derived) } : row);
    return [status, Array.isArray(body) ? body.map(extend) : extend(body)];
  };
  return checked({ '/cards': { label: 'a' } }, respond, { skipsPages: true });
}

it('masks a credential among the earlier values', async () => {
  const { problem } = await checkWith({ apiKey: 'hunter2' }, { apiKey: 'other' });
  expect([problem.includes('hunter2'), problem.includes('"apiKey":"***"')]).toEqual([false, true]);
});

it('ignores the records that an earlier run has left', async () => {
  expect((await checkWith({ label: 'kqzvb17' }, { isMain: false })).problem).toBeUndefined();
});

it.each([
  ['total', 3, 9],
  ['validFrom', '2030-01-01', '2031-01-01'],
  ['hook', '/call?account=ann', '/call?account=bob'],
])(
  'names the record whose %s stays changed, although the server may derive it',
  async (field, before, after) => {
    const { problem, notes } = await checkWith({ [field]: before }, { [field]: after });
    expect([problem, notes]).toEqual([
      undefined,
      expect.arrayContaining([expect.stringContaining(`(1) have changed in ${field}`)]),
    ]);
  },
);

it("lets a run change the activity in the record of the client's own user, and in no other", async () => {
  const users = ['ann', 'bob'].map((name, id) => ({ id, name, postedAt: null }));
  const resources = { '/users': { example: { name: 'a' }, list: 'GET /users' } };
  const login = { request: 'POST /login', json: { name: 'ann', password: 'secret' } };
  const session = mockSession({ resources, login }, () => [200, users]);
  const client = session.client({ id: 'n1', nodes: [], settings: {} });
  const watch = async (step) =>
    (await client.invoke({ f: 'watch-records', value: { watch: { step } } })).value;
  await watch('begin');
  for (const user of users) user.postedAt = '2030-01-01T00:00:00Z';
  const { harmed } = await watch('compare');
  expect(harmed.map(({ record }) => record)).toEqual([{ resource: '/users', id: '1', fields: ['postedAt'] }]);
});
