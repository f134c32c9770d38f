/** Keeps the longest soak of a fixed version, because the parts `search` and `fixed` need the same seeds. */
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { SoakOutput } from './counting.ts';

/**
 * The first `count` seeds of the soak in `file`, with their share of its CPU time. A stored soak that is too
 * short is replaced and not continued, because a soak chooses each scenario from its earlier results.
 */
export async function storedSoakPrefix(
  file: string,
  count: number,
  runSoak: () => Promise<SoakOutput>,
): Promise<SoakOutput> {
  let soak: SoakOutput | undefined = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
  if (soak === undefined || soak.seeds.length < count) {
    soak = await runSoak();
    if (soak.seeds.length < count)
      throw new Error(`${file}: the soak ended after ${soak.seeds.length} of ${count} seeds`);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(`${file}.new`, JSON.stringify(soak));
    renameSync(`${file}.new`, file);
  }
  return { seeds: soak.seeds.slice(0, count), cpuS: (soak.cpuS * count) / soak.seeds.length };
}
