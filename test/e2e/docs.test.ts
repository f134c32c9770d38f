/** The commands that the docs show are accepted, and name things that exist. */

import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { withConfig } from '../../src/cli/options/config-file.ts';
import { scenarioInput } from '../../src/cli/options/scenario-options.ts';
import { parse } from '../../src/cli/parse.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { Project } from '../architecture/project.ts';
import { pretendInstalled } from '../setup/pretended-host.ts';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

pretendInstalled('sh', 'redis-server', 'influxd', 'mysqld', 'etcd', 'etcdctl');

const project = Project.read(ROOT);

/** The commands in the code blocks of all pages, as argv. */
const shown = project.all
  .filter((source) => source.path.endsWith('.md'))
  .flatMap(({ path: page, text }) =>
    [...text.matchAll(/^(?:.*&& )?npx --no-install faultline (.+)$/gm)].map(
      ([, words]) => [page, words!] as const,
    ),
  );

/** A page may tell the reader to copy project files into a directory. */
const commands = shown.map(
  ([page, words]) =>
    [
      page,
      words
        .replace('node_modules/faultline/', '')
        .replace(/^test target\.yaml/, 'test ./mine/target.yaml')
        .replace(' redis/', ' examples/kubernetes/redis/')
        .replace('./mine/target.yaml', 'test/fixtures/http-notes/target.yaml')
        .replace('./mine/', 'test/fixtures/http-kv/')
        .replace(/\.\/(http-service|postgres-service|upgrade)\//, 'examples/$1/')
        .replace(' target.yaml', ' examples/postgres-service/target.yaml')
        .replace(' etcd.yaml', ' examples/clusters/etcd.yaml')
        .replace('./my-target.ts', 'test/fixtures/my-target.ts')
        .replace('maelstrom:nodes/', 'maelstrom:examples/maelstrom/')
        .replaceAll('./chaos/', 'examples/starter/'),
    ] as const,
);

describe('the commands of the pages', () => {
  it('are there', () => expect(commands.length).toBeGreaterThan(10));

  it('use no path of a clone, except for the findings whose packages only a clone has', () => {
    const ofClone = / (\.\/)?(examples\/(?!npm\/|servers\/)|targets\/|suites\/|docker\/)/;
    expect(shown.filter(([, words]) => ofClone.test(words))).toEqual([]);
  });

  it.each(commands)('%s: faultline %s', async (page, words) => {
    // A soak replaces "all" with a workload for each seed.
    const { spec, options } = await parse(
      words
        .replace(/^(soak .*) --workload all/, '$1')
        .replace(/'(\S+)'/g, '$1')
        .split(' '),
    );
    if (spec.name !== 'test' && spec.name !== 'soak') return;
    if (/^test \S+\.json$/.test(words)) {
      // A regression exists only once the reader has kept it, so the page must say how.
      expect(shown).toContainEqual([page, `keep latest --out ${words.split(' ')[1]}`]);
      return;
    }
    if (/\/(compose|compose-simulation|simulating-a-compose-project)\.md$/.test(page)) {
      // Resolving these needs Docker Compose; test/compose/stacks.realtime.test.ts does it for compose.md.
      expect(project.has(`examples/compose/${words.split(' ')[1]}`)).toBe(true);
      return;
    }
    const scenario = await resolveScenario(
      await scenarioInput(await withConfig(options, spec)),
      new Catalog(),
    );
    expect(scenario.nodes).toBeGreaterThan(0);
  });
});
