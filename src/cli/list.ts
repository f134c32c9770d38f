/** `faultline list`: the plug-ins that the catalog discovers, or the stored runs. */

import path from 'node:path';
import { Catalog } from '../catalog.ts';
import { BadInputError } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { EXIT } from '../core/verdict/verdict.ts';
import { listRuns } from '../store/run-list.ts';
import { labelled, plural, verdictWord } from '../text/format.ts';
import type { Command } from './command.ts';
import { runsDirOf } from './inputs.ts';
import { type Entry, entriesOf } from './listing.ts';
import type { Terminal } from './terminal.ts';

type Lister = (catalog: Catalog, runsDir: string) => Entry[] | Promise<Entry[]>;

const LISTERS: Readonly<Record<string, Lister>> = {
  targets: (catalog) => entriesOf('targets', catalog),
  workloads: (catalog) => entriesOf('workloads', catalog),
  nemeses: (catalog) => entriesOf('nemeses', catalog),
  checkers: (catalog) => entriesOf('checkers', catalog),
  deployments: listDeployments,
  runs: (_, runsDir) => listStored(runsDir),
};
/** Runs are listed only on request. */
const DEFAULT_KINDS = Object.keys(LISTERS).filter((kind) => kind !== 'runs');

export const list: Command = async (options, { terminal }) => {
  const kind = options.text('kind');
  const kinds = kind === undefined ? DEFAULT_KINDS : [kind];
  const catalog = new Catalog();
  const json: Record<string, unknown> = {};
  for (const each of kinds) {
    const lister = LISTERS[each];
    if (lister === undefined) throw unknownKind(each);
    const entries = await lister(catalog, runsDirOf(options));
    json[each] = entries.map((entry) => entry.json);
    print(each, entries, terminal);
  }
  return { exitCode: EXIT.valid, json };
};

function unknownKind(kind: string): BadInputError {
  return new BadInputError('unknown-name', unknownName('kind', kind, Object.keys(LISTERS)));
}

function print(kind: string, entries: readonly Entry[], terminal: Terminal): void {
  const { paint } = terminal;
  terminal.out(paint.in(entries.length === 0 ? `${kind}: none` : kind, 'bold'));
  for (const { json, lines } of entries) {
    terminal.out(`  ${paint.in(json.name.padEnd(12), 'cyan')}  ${json.summary ?? ''}`);
    for (const line of lines) terminal.out(`      ${line}`);
  }
}

async function listDeployments(catalog: Catalog): Promise<Entry[]> {
  const all = await catalog.all('deployment');
  return Promise.all(
    all.map(async (each) => {
      const { name, summary, capabilities, serverCapabilities = [] } = each;
      const { available, reason } = await each.available();
      return {
        json: { name, summary, capabilities, serverCapabilities, available, reason: reason ?? null },
        lines: [
          labelled('faults', capabilities.join(', ')),
          labelled('servers', serverCapabilities.join(', ') || 'cannot run external servers'),
          ...(available ? [] : [labelled('unavailable', reason ?? 'not available')]),
        ],
      };
    }),
  );
}

function listStored(runsDir: string): Entry[] {
  return listRuns(runsDir).map(({ name, dir, scenario, valid }) => ({
    json: { name, run: path.resolve(dir), valid, scenario },
    lines: [
      `${valid === null ? 'unfinished' : verdictWord(valid)}  ${plural(scenario.nodes, 'node')}, ${scenario.on}`,
    ],
  }));
}
