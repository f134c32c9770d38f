/** The nemeses that a target supports in the simulator; membership faults need dynamic membership. */
import type { Catalog } from '../../src/catalog.ts';
import { capabilitiesOf } from '../../src/run/capabilities.ts';

export async function possibleNemeses(name: string, catalog: Catalog): Promise<string[]> {
  const { plugin: target } = await catalog.find('target', name);
  const { plugin: deployment } = await catalog.find('deployment', 'sim');
  const known = capabilitiesOf({ target, deployment });
  const all = await catalog.all('nemesis');
  return all.filter(({ needs }) => needs.every((need) => known.includes(need))).map(({ name }) => name);
}
