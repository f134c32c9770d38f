/** An acknowledged crash hides no other one. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { failingSet } from '../fixtures/failing-set.ts';

const TESTS = 'tests: [{ targets: ./target.yaml, nemeses: none, seeds: 1, time-limit: 1, rate: 30 }]';
const USERS = "insert(Math.random(), 'users_email_key');";
const PAYMENTS = "insert(Math.random(), 'payments_key');";
/** Release 0.4.0 gave this signature to both crashes. */
const LEGACY = 'target.yaml-set-node-exits-node-exit-no-faults-1eecc3';
const EXACT = 'target.yaml-set-node-exits-node-exit-no-faults-173117';

/** Each night has a project of its own, because this process caches the server's code. */
async function night(
  id,
  mistake,
  failure,
  { previous = '', header = '', keys = '', jobMs = 0, more = {} } = {},
) {
  const files = failingSet(mistake);
  const user = new InProcessUser({
    ...files,
    'server.mjs': header + files['server.mjs'],
    'suite.yaml': `${TESTS}\n${keys}\nacknowledged: [{ failure: ${failure}, reason: known }]`,
    ...more,
  });
  const command = `suite suite.yaml --night ${id} --out out --json ${previous}`;
  const outcome = JSON.parse((await user.runHere(command, { jobMs })).stdout);
  return { ...outcome, user, asPrevious: `--previous ${user.dir}/out` };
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

const REPORT_FALSE = `const reportFalse = (message) => console.log(JSON.stringify({
  antithesis_assert: { assert_type: 'always', must_hit: true, hit: true, condition: false, message },
}));\n`;
const WITH_WORKER = {
  'target.yaml': failingSet('')['target.yaml'].replace(
    /^run: (.*)\nports: .*/,
    "roles:\n  api: { run: '$1', ports: [8080] }\n  worker: { run: 'node {dir}/worker.mjs' }",
  ),
  'worker.mjs': "setTimeout(function job() { throw new RangeError('the queue is empty'); }, 900);",
};

it.each([
  {
    mistake: USERS,
    known: EXACT,
    options: { more: WITH_WORKER },
    identity: { crash: { errorClass: 'RangeError', frame: { function: 'job' } } },
  },
  {
    mistake: "reportFalse('users_email_key is unique'); setTimeout(reportFalse, 50, 'the queue is empty');",
    known: 'target.yaml-set-assertions-always-violated-no-faults-8768ce',
    options: { header: REPORT_FALSE },
    identity: { assertion: 'the queue is empty' },
  },
])('follows the new failure beside an acknowledged one of its type: $identity', async (twin) => {
  const { mistake, known, options, identity } = twin;
  const { valid, failures, user } = await night('a', mistake, known, options);
  expect(valid).toBe(false);
  const [found, ...others] = failures.filter(({ acknowledged }) => acknowledged === null);
  expect(others).toEqual([]);
  expect(found).toMatchObject(identity);
  expect(found.reason).toContain('the queue is empty');
  expect(found.conclusion.at(-1)).toContain('the queue is empty');

  const inSuite = (file) => path.join(user.dir, 'out', file);
  expect(JSON.parse(readFileSync(inSuite(found.shrunk.file), 'utf8')).failure).toMatchObject(identity);
  for (const report of [found.report, found.shrunk.report]) {
    const { failure } = await user.runJson(`shrink ${path.dirname(inSuite(report))} --jobs 1`);
    expect(failure).toMatchObject(identity);
  }
});

it('identifies a crash without faults although there is no time to shrink it', async () => {
  const hurried = { keys: 'shrink: 1s', jobMs: 5000 };
  const { valid, failures } = await night('b', USERS, EXACT, hurried);
  expect({ valid, failures }).toMatchObject({ valid: true, failures: [{ signature: EXACT, shrunk: null }] });
  expect(failures[0].note).toMatch(/raise "shrink"$/);
  expect(await night('c', PAYMENTS, EXACT, hurried)).toMatchObject({ valid: false });
});
