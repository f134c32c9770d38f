/**
 * `planted-seeds.json`: how long a random soak with a bug's own options takes to catch it. Tests and
 * benchmarks try the last of those seeds first, so an outdated entry only costs time.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PROJECT } from '../paths.ts';

export interface PlantedSeeds {
  readonly target: string;
  readonly bug: string;
  /** Counted from seed 0, including the one that fails. */
  readonly seeds: number;
  /** Of all those seeds. */
  readonly virtualMs: number;
}

type Stored = Record<string, Record<string, Pick<PlantedSeeds, 'seeds' | 'virtualMs'>>>;

const FILE = path.join(PROJECT, 'tools/mutation/planted-seeds.json');

export function readPlantedSeeds(file = FILE): PlantedSeeds[] {
  return Object.entries(JSON.parse(readFileSync(file, 'utf8')) as Stored).flatMap(([target, bugs]) =>
    Object.entries(bugs).map(([bug, entry]) => ({ target, bug, ...entry })),
  );
}

/** Sorted, with one bug per line, so that edits merge. */
export function writePlantedSeeds(entries: readonly PlantedSeeds[], file = FILE): void {
  const groups = [...new Set(entries.map(({ target }) => target))].sort().map((target) => {
    const lines = entries
      .filter((each) => each.target === target)
      .map(({ bug, seeds, virtualMs }) => `    "${bug}": { "seeds": ${seeds}, "virtualMs": ${virtualMs} }`);
    return `  "${target}": {\n${lines.sort().join(',\n')}\n  }`;
  });
  writeFileSync(file, `{\n${groups.join(',\n')}\n}\n`);
}
