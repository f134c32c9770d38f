/** A soak and a suite test a declared failover bound on every node, and a run says which nodes it omitted. */
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { mergedRecoveryNotes } from '../../src/core/liveness/declared-bounds.ts';
import { failoverSeeds } from '../../src/engine/search/failover-seeds.ts';
import { CellSearches } from '../../src/engine/suite/cell-searches.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { sample } from '../tiers.ts';

/** Each client sends its requests to `server`, which is an expression. */
function userWith(server) {
  return new InProcessUser({
    'suite.yaml': 'tests: [{ targets: ./target.mjs, seeds: 3, rate: 10 }]',
    'target.mjs': `import { valueCodec } from 'faultline';
      export default {
        name: 'echo', protocol: valueCodec(), nodeCount: 3, failoverWithinS: 3,
        program: (env) => ({ onStart() {}, onMessage: (from, id) => env.send(from, id) }),
        clients: {
          'unique-ids'(env, node) {
            let [done, id] = [];
            return {
              invoke(_, callback) { done = callback; env.send(${server}, id = env.random.int(2 ** 31)); },
              onMessage(_, value) { if (value === id) { id = null; done({ type: 'ok', value }); } },
              close() {},
            };
          },
        },
      };`,
  });
}

function runPrinted(user, command) {
  const words = command.replace(/.*?faultline /, '').match(/'[^']*'|\S+/g);
  return user.runHere([...words.map((word) => word.replaceAll("'", '')), '--no-report', '--json']);
}

it.each(['guided', 'random'])('a %s soak finds the node that all clients depend on', async (search) => {
  const user = userWith("'n3'");
  const { stdout } = await user.run(`soak ./target.mjs --seeds 3 --search ${search} --no-report --json`);
  const { reasons, seeds, traceHash } = JSON.parse(stdout);
  expect(reasons[0]).toContain('while n3 was down, but the failover bound is 3 s');
  expect(JSON.parse((await runPrinted(user, seeds[0].reproduce)).stdout)).toMatchObject({
    valid: false,
    traceHash,
  });
});

it.each(sample(['soak ./target.mjs --seeds 3 --rate 10', 'suite suite.yaml --night 1'], 1, 1))(
  'reports a bound that was kept: %s',
  async (command) => {
    const { exitCode, stdout, stderr } = await userWith('node').run(command);
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/the slowest failover took [\d.]+ s \(bound: 3 s\)/);
    expect(stdout).not.toContain('was not tested');
  },
);

it('names the untested nodes, with a command that tests them', async () => {
  const user = userWith("'n3'");
  const schedule = '[{at: 2, fault: kill, on: n2, for: 5}]';
  const { stdout } = await runPrinted(user, `test ./target.mjs --schedule '${schedule}' -t 8 -r 10 -s 1`);
  const [, command] = /was not tested for n1, n3;.*run: (.*)/.exec(JSON.parse(stdout).warnings.join('\n'));
  expect((await runPrinted(user, command)).stdout).toContain('while n3 was down');
});

it('counts a node as tested if any seed has tested it', () => {
  const untested = (...lists) =>
    mergedRecoveryNotes(lists.map((nodes) => ({ untestedBounds: [{ kind: 'failover', nodes }] })))
      .untestedBounds;
  expect(untested(undefined, ['a', 'b'], ['b', 'c'])).toMatchObject([{ nodes: ['b'] }]);
  expect(untested(['a'], ['b'])).toBeUndefined();
});

it('kills and pauses each node of a real deployment, and overrides no option', async () => {
  const [input, catalog] = [{ target: `${userWith('node').dir}/target.mjs`, on: 'local' }, new Catalog()];
  const work = { input, firstSeed: 7 };
  const searches = await CellSearches.of([{ id: 'real', work, seeds: 3 }], catalog);
  const specs = [0, 1, 2].map((place) => searches.specOf({ cell: 'real', place, work }));
  expect(
    specs.map(({ scenario }) => scenario?.schedule.faults.map(({ fault, on }) => `${fault} ${on}`).join()),
  ).toEqual(['kill n1,kill n2,kill n3', 'pause n1,pause n2,pause n3', undefined]);
  expect(await failoverSeeds(input, 0, 2, catalog)).toMatchObject([
    { scenario: { nemeses: ['kill', 'pause'] } },
  ]);
  for (const given of [{ target: 'raft' }, { nemeses: ['kill'] }, { timeLimitS: 5 }, { nodes: 2 }])
    expect(await failoverSeeds({ ...input, ...given }, 0, 9, catalog)).toEqual([]);
});
