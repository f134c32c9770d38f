/** Maelstrom's options and defaults as a scenario, bad options, and what a stored run may execute. */
import { describe, expect, it } from 'vitest';
import { maelstromScenario } from '../../src/cli/maelstrom/scenario.ts';
import { parse } from '../../src/cli/parse.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { authorizeModules } from '../../src/store/scenario-modules.ts';
import { InProcessUser } from '../cli/in-process.ts';

async function scenarioOf(words: string, args: readonly string[] = []) {
  const { options } = await parse(`maelstrom test --bin ./node ${words}`.trim().split(' '));
  return resolveScenario(await maelstromScenario(options, args));
}

describe('faultline maelstrom test', () => {
  it("has Maelstrom's defaults", async () => {
    const scenario = await scenarioOf('');
    expect(scenario).toMatchObject({
      ...{ target: 'maelstrom:./node', workload: 'lin-kv', on: 'local', nodes: 5, concurrency: 5, rate: 5 },
      ...{ timeLimitS: 60, nemeses: [], nemesisIntervalS: 10, opTimeoutS: 1, recoveryS: 10 },
      settings: { latency: { value: 0 }, 'latency-dist': { value: 'constant' }, topology: { value: 'grid' } },
    });
    // Omitted for n1 to n5.
    expect(scenario.nodeNames).toBeUndefined();
  });

  it.each([
    ['--node-count 3 --concurrency 2n --nodes a', { nodeNames: ['n0', 'n1', 'n2'], concurrency: 6 }],
    ['-n a -n b', { nodeNames: ['a', 'b'] }],
    ['--time-limit 12', { nemesisIntervalS: 2 }],
    ['--latency 300', { opTimeoutS: 3 }],
    ['-w echo --consistency-models serializable --no-ssh', { opTimeoutS: 5, consistencyModels: [] }],
    ['-w txn-rw-register --consistency-models read-committed', { consistencyModels: ['read-committed'] }],
    ['--availability total', { settings: { availability: { value: 1 } } }],
  ])('reads %s', async (words, expected) => expect(await scenarioOf(words)).toMatchObject(expected));

  it.each([
    ['test -w echo', /name the node's program with --bin/],
    ['tset --bin node.py', /unknown action of maelstrom "tset"; did you mean "test"/],
    ['test --bin ./missing', /there is no program \.\/missing/],
    ['test --bin node.py', /node\.py is not executable; run chmod \+x node\.py/],
    ['test --bin node.js -w brodcast', /did you mean "broadcast"/],
    ['test --bin node.js --topology ring', /--topology must be one of grid, line/],
    ['test --bin node.js --latency=-1', /--latency must be at least 0/],
    ['test --bin node.js --loss 5', /loss is a fraction from 0 to 1, not 5/],
    ['test --bin node.js --max-latency 5', /max-latency applies to broadcast and g-set/],
    ['test --bin node.js --nodes 3', /for a number, use --node-count 3/],
    ['test --bin node.js --nodes a,c1', /"c1" starts with "c"/],
    ['test --bin node.js --nodes a,../b', /"\.\.\/b" must be at most 40 letters/],
    ['test --bin node.js --on docker', /Maelstrom nodes run on local or sim/],
    [
      'test --bin node.js –nemesis partitoin',
      /"–nemesis" starts with an en dash[\s\S]*did you mean "partition"/,
    ],
  ])('rejects %s', async (words, message) => {
    const user = new InProcessUser({ 'node.py': '', 'node.js': '' });
    expect(await user.run(`maelstrom ${words}`)).toMatchObject({
      exitCode: 254,
      stderr: expect.stringMatching(message),
    });
  });
});

describe('a stored Maelstrom run', () => {
  const user = new InProcessUser({ node: '', 'shrunk.json': '' });
  const authorize = async (target: string, given: string[] = []) =>
    authorizeModules({ ...(await scenarioOf('')), target }, { origin: 'shrunk.json', cwd: user.dir, given })
      .scenario.target;

  it('may run a program of the current project', async () => {
    expect(await authorize('maelstrom:./node')).toBe('maelstrom:./node');
  });

  it.each([
    [`maelstrom:${process.execPath}`, /outside the current project/],
    ['maelstrom:sh', /there is no such file/],
    ['maelstrom:./node --eval x', /names a program with arguments; if you trust them, add --module/],
  ])('may not run %s', (target, message) => expect(authorize(target)).rejects.toThrow(message));

  it('takes arguments only from the command line', async () => {
    await expect(authorize('maelstrom:./node a', ['./node'])).rejects.toThrow(/with arguments/);
    expect(await authorize('maelstrom:./node a', ['maelstrom:./node b'])).toBe('maelstrom:./node b');
  });
});
