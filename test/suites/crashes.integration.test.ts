/** An acknowledged crash hides no other one. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { failingSet } from '../fixtures/failing-set.ts';

const TESTS = 'tests: [{ targets: ./target.yaml, nemeses: none, seeds: 1, time-limit: 1, rate: 30 }]';
const USERS = "insert(Math.random(), 'users_email_key');";
const PAYMENTS = "insert(Math.random(), 'payments_key');";
/** Release 0.4.0 gave this signature to both crashes. */
const LEGACY = 'target.yaml-set-node-exits-node-exit-no-faults-1eecc3';

/** Each night has a project of its own, because this process caches the server's code. */
async function night(id, mistake, failure, { previous = '', header = '' } = {}) {
  const files = failingSet(mistake);
  const user = new InProcessUser({
    ...files,
    'server.mjs': header + files['server.mjs'],
    'suite.yaml': `${TESTS}\nacknowledged: [{ failure: ${failure}, reason: known }]`,
  });
  const outcome = await user.runJson(`suite suite.yaml --night ${id} --out out ${previous}`);
  return { ...outcome, asPrevious: `--previous ${user.dir}/out` };
}

it('a legacy signature accepts one crash, and its exact signature survives other seeds and edits', async () => {
  const first = await night('a', USERS, LEGACY);
  const [{ signature, note, crash }] = first.failures;
  expect(first.valid).toBe(true);
  expect(crash).toMatchObject({ errorClass: 'Error', frame: { function: 'insert', file: 'server.mjs' } });
  expect(note).toContain(`replace it with ${signature}`);

  const other = await night('b', PAYMENTS, LEGACY, { previous: first.asPrevious });
  expect(other).toMatchObject({ valid: false, failures: [{ isNew: true, acknowledged: null }] });
  expect(other.failures[0].signature).not.toBe(signature);

  expect(await night('c', USERS, signature, { header: '// moves every line\n\n' })).toMatchObject({
    valid: true,
    failures: [{ signature, acknowledged: 'known', note: null }],
  });
});
