import { describe, expect, it } from 'vitest';
import { Catalog } from '../../catalog.ts';
import type { FaultValue } from '../../core/faults/nemesis.ts';
import { run } from '../../run.ts';
import { resolveScenario } from '../resolve.ts';
import { nodesNamed } from './node-targets.ts';

const catalog = new Catalog();

async function faultValues(nemesis: string, nemesisTargets: string[]) {
  const load = { timeLimitS: 3, recoveryS: 1, rate: 10, nemesisIntervalS: 0.1, seed: 1 };
  const scenario = await resolveScenario(
    { target: 'raft', nemeses: [nemesis], nemesisTargets, ...load },
    catalog,
  );
  const { history } = await run({ scenario, catalog });
  const begins = (await catalog.find('nemesis', nemesis)).plugin.faults.map(({ begin }) => begin);
  const ops = [...history].filter((op) => op.type === 'invoke' && begins.includes(op.f));
  expect(ops.length).toBeGreaterThan(0);
  return ops.map((op) => op.value as FaultValue & { links: [string, string][] });
}

describe('node names in --nemesis-targets', () => {
  const nemeses =
    'kill pause power clock packet partition disk-full disk-slow disk-corrupt crash-point membership';
  it.each(nemeses.split(' '))('restrict %s to those nodes', async (nemesis) => {
    const hit = (await faultValues(nemesis, ['n2', 'n4'])).flatMap(({ nodes }) => nodes);
    expect(['n2', 'n4']).toEqual(expect.arrayContaining(hit));
    expect(hit).not.toEqual([]);
  });

  it('let every partition of one node cut its links and no others', async () => {
    for (const { links } of await faultValues('partition', ['n3'])) {
      expect(links.length).toBeGreaterThanOrEqual(4);
      for (const link of links) expect(link).toContain('n3');
    }
  });

  it('combine with a selector, which chooses among them', async () => {
    const [first] = await faultValues('kill', ['n1', 'n5', 'all']);
    expect(first!.nodes.toSorted()).toEqual(['n1', 'n5']);
  });

  it('must exist', async () => {
    await expect(faultValues('kill', ['n6'])).rejects.toThrow(/nemesis target.*"n6"/);
  });

  it('may be roles', () => {
    const layout = [
      { id: 'db-1', role: 'db' },
      { id: 'db-2', role: 'db' },
      { id: 'api-1', role: 'api' },
    ];
    expect(nodesNamed(['db', 'leader'], layout)).toEqual(['db-1', 'db-2']);
    expect(nodesNamed(['api', 'db-2'], layout)).toEqual(['db-2', 'api-1']);
  });
});
