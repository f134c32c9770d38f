/**
 * The nemesis by deployment table of docs/reference/fault-model.md, derived from the declared capabilities.
 */
import type { Catalog } from '../../src/catalog.ts';
import type { Capability } from '../../src/core/cluster.ts';
import type { Nemesis } from '../../src/core/faults/nemesis.ts';
import type { Deployment } from '../../src/deployments/deployment.ts';
import { withTable } from './marked-table.ts';

/** What an `Env` program must declare to have a capability that no deployment provides. */
function declarationFor(need: Capability): string | undefined {
  if (need.startsWith('failpoint.')) return `the failpoint \`${need.split('.')[1]}\``;
  if (need === 'membership') return '`membership`, or `leave` if it is a server';
  if (need === 'maintenance') return '`maintenance`';
  return need === 'disk.loss' ? '`survivesLostDisks`' : undefined;
}

function cell({ needs }: Nemesis, { capabilities, serverCapabilities = [] }: Deployment): string {
  const programs =
    capabilities.length > 0 &&
    needs.every((need) => capabilities.includes(need) || declarationFor(need)) &&
    !needs.includes('maintenance');
  // The interpreter injects it, wherever servers run.
  const offered = serverCapabilities.length > 0 ? [...serverCapabilities, 'client.disconnect'] : [];
  const servers = needs.every((need) => offered.includes(need));
  if (programs) return servers ? 'all' : 'Env';
  return servers ? 'servers' : '-';
}

export async function withFaultTable(page: string, catalog: Catalog): Promise<string> {
  const deployments = (await catalog.all('deployment')).toSorted(
    (a, b) => Number(b.name === 'sim') - Number(a.name === 'sim'),
  );
  const header = ['Nemesis', ...deployments.map(({ name }) => `\`${name}\``), 'The target must declare'];
  const rows = (await catalog.all('nemesis')).map((nemesis) => [
    `\`${nemesis.name}\``,
    ...deployments.map((deployment) => cell(nemesis, deployment)),
    nemesis.needs.includes('clock.skew')
      ? '`readClock`, if it is a real server outside Compose'
      : nemesis.needs.includes('process.upgrade')
        ? '`versions`, if it is a server'
        : nemesis.needs.flatMap((need) => declarationFor(need) ?? []).join(', '),
  ]);
  return withTable(page, header, rows);
}
