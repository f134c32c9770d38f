/** A user's workload, checker and nemesis get the same explanation under fitting and misleading names. */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { observe } from '../../src/engine/explain/observed-replay.ts';
import { causeOfReplay } from '../../src/engine/explain/replay-cause.ts';
import { conclusionOfRun } from '../../src/rca/conclusion/story-conclusion.ts';
import { NOT_MEASURED } from '../../src/rca/explain.ts';
import { readExplainedRun, writeExplainedRun } from '../../src/store/explained-run.ts';
import { readRun } from '../../src/store/stored-run.ts';
import { InProcessUser } from '../cli/in-process.ts';

const SERVICE = fileURLToPath(new URL('../fixtures/retrying-service/target.mjs', import.meta.url));
const FITTING = {
  add: 'put-it',
  read: 'read-it',
  anomaly: 'duplicated-it',
  nemesis: 'stepper',
  begin: 'reset-step',
  end: 'stop-steps',
};
const MISLEADING = {
  add: 'get-it',
  read: 'send-it',
  anomaly: 'unavailable-x',
  nemesis: 'upgrade',
  begin: 'bump-clock',
  end: 'start-over',
};

type Names = typeof FITTING;

/** The reply to the only add is lost, so its front retries it. */
function pluginFiles({ add, read, anomaly, nemesis, begin, end }: Names): Record<string, string> {
  return {
    'target.mjs': `
      import { defineWorkload, invariant, sleep } from 'faultline';
      import service from ${JSON.stringify(SERVICE)};
      const once = invariant('${anomaly}', (ops) =>
        ops.some(({ output }) => output === 6) ? [{ message: 'the total is 6', ops }] : []);
      const tally = defineWorkload({
        name: 'tally',
        operations: [{ f: '${add}', access: 'write' }, { f: '${read}', access: 'read' }],
        generator: () => [{ f: '${read}', key: 0 }, sleep(1e9), { f: '${add}', key: 0, value: 3 }],
        finalGenerator: () => ({ f: '${read}', key: 0 }),
        checkers: () => [
          { ...once, anomalyTraits: { '${anomaly}': { symptom: 'extra', severity: 'duplication' } } },
        ],
      });
      const client = (node) => ({
        invoke: (op) => service.clients.counter(node).invoke({ ...op, f: op.value ? 'add' : 'read' }),
      });
      export default { ...service, workloads: [tally], clients: { tally: client } };`,
    'nemesis.mjs': `
      import { sleep } from 'faultline';
      export default {
        name: '${nemesis}',
        needs: ['net.steps'],
        faults: [{ begin: '${begin}', end: '${end}', kind: 'step', variant: 'reset' }],
        targets: {},
        generator: () => [
          { f: '${begin}', value: { nodes: ['front-1'], step: 'POST', at: 'reply' } },
          sleep(1.5e9),
        ],
        finalGenerator: () => ({ f: '${end}', value: { nodes: [] } }),
        invoke: ({ f, value }, { faults: { steps } }) =>
          f === '${begin}' ? steps.arm({ ...value, action: 'reset' }) : steps.heal(),
      };`,
  };
}

/** What the stored run and its explanation say, with each name replaced by its role. */
async function storedFacts(names: Names) {
  const user = new InProcessUser(pluginFiles(names));
  const load = '--on sim -t 2 --rate 50 --concurrency 1 --recovery 1 --seed 1 --set retries=true';
  const tested = await user.run(`test ./target.mjs --nemesis ./nemesis.mjs ${load}`);
  expect(tested.exitCode, tested.stdout + tested.stderr).toBe(1);
  const [name] = user.runs();
  const shrunk = await user.runHere(`shrink ${name} --budget 60`, { jobMs: 10_000 });
  expect(shrunk.stdout, shrunk.stderr).toContain('waits for the next reply to "POST"');
  const stored = readRun(join(user.dir, 'runs', name));
  // These are the first steps of `explain`. Its search for suspect functions would take most of a minute.
  const file = user.read('runs', name, 'shrunk.json');
  const smallest = JSON.parse(file.replaceAll('"./', `"${user.dir}/`));
  const catalog = new Catalog();
  const replay = await observe(smallest, catalog, { hasActions: true });
  const cause = await causeOfReplay({ smallest, pairs: [], isMinimal: false }, replay, NOT_MEASURED, catalog);
  writeExplainedRun(stored.dir, { ...replay, logs: [] });
  const facts = {
    accesses: [stored, readExplainedRun(stored.dir)].map(({ history }) => history.accesses),
    faults: stored.result.faults,
    conclusion: conclusionOfRun(stored),
    cause: cause.conclusion,
    steps: cause.steps.steps,
  };
  const text = Object.entries(names).reduce(
    (all, [role, each]) => all.replaceAll(each, `<${role}>`),
    JSON.stringify(facts),
  );
  return JSON.parse(text);
}

it('renaming declared operations, anomalies and nemeses changes no stored fact and no explanation', async () => {
  const facts = await storedFacts(MISLEADING);
  expect(facts.accesses).toEqual(Array(2).fill({ '<add>': 'write', '<read>': 'read' }));
  expect(facts.conclusion.join(' ')).toContain('was lost in a connection reset');
  expect(facts.cause.join(' ')).toContain('A write was made twice: store-1 executed');
  expect(facts).toEqual(await storedFacts(FITTING));
});
