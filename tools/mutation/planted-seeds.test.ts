/** The recorded seeds belong to bugs that exist, in the form that `--record-seeds` writes. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { readPlantedSeeds, writePlantedSeeds } from './planted-seeds.ts';

it('every entry names a planted bug', () => {
  const files = new Catalog().files().map((file) => file.replace(/(\/index)?\.[jt]s$/, ''));
  const missing = readPlantedSeeds().filter(
    ({ target, bug }) => !files.includes(`targets/${target}/bugs/${bug}`),
  );
  expect(missing).toEqual([]);
});

it('entries are written sorted, one per line, and read back', () => {
  const file = path.join(scratchDirectory('faultline-seeds-'), 'seeds.json');
  const entries = [
    { target: 'kv', bug: 'a', seeds: 1, virtualMs: 10 },
    { target: 'kv', bug: 'b', seeds: 2, virtualMs: 20 },
    { target: 'raft', bug: 'a', seeds: 3, virtualMs: 30 },
  ];
  writePlantedSeeds(entries.toReversed(), file);
  expect(readPlantedSeeds(file)).toEqual(entries);
  expect(readFileSync(file, 'utf8')).toContain('\n    "b": { "seeds": 2, "virtualMs": 20 }\n');
});
