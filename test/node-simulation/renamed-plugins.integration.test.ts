/** A user's workload, checker and nemesis get the same explanation under fitting and misleading names. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { conclusionOfRun } from '../../src/rca/conclusion/conclusion.ts';
import { readExplainedRun } from '../../src/store/explained-run.ts';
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
  const explained = await user.runHere(`explain ${name} --budget 60`, { jobMs: 500 });
  const stored = readRun(join(user.dir, 'runs', name));
  expect(stored.cause, explained.stdout + explained.stderr).toBeDefined();
  const facts = {
    accesses: [stored, readExplainedRun(stored.dir)].map(({ history }) => history.accesses),
    faults: stored.result.faults,
    conclusion: conclusionOfRun(stored),
    cause: stored.cause.conclusion,
    findings: stored.cause.findings,
    steps: stored.cause.steps.steps,
  };
  const text = Object.entries(names).reduce(
    (all, [role, each]) => all.replaceAll(each, `<${role}>`),
    JSON.stringify(facts),
  );
  return JSON.parse(text);
}

it('renaming declared operations, anomalies and nemeses changes no stored fact and no explanation', async () => {
  const facts = await storedFacts(MISLEADING);
  console.log(facts.conclusion, facts.cause, facts.findings);
  expect(facts.accesses).toEqual(Array(2).fill({ '<add>': 'write', '<read>': 'read' }));
  expect(facts.conclusion.join(' ')).toContain('was lost in a connection reset');
  expect(facts).toEqual(await storedFacts(FITTING));
});
