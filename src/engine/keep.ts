/**
 * Keeps a simulated failure as a regression: a shrunk run with its baseline, and optionally a vitest test.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../core/errors.ts';
import type { Reproduction } from '../core/reproduction.ts';
import type { Tally } from '../rca/tally.ts';
import { createDirectory } from '../store/create-directory.ts';
import { guarded } from '../store/file-errors.ts';
import { isReproductionFile, readReproduction, reproductionText } from '../store/reproduction-file.ts';
import { portable } from '../store/scenario-modules.ts';
import { displayPath } from '../text/format.ts';
import type { Context } from './context.ts';
import { FAILURES_MIN, totalOf } from './fix/baseline.ts';
import { inWorker } from './fix/in-worker.ts';

const DIRECTORY = 'regressions';

export interface KeepRequest {
  readonly shrunk: Reproduction;
  /** By default a new file in `regressions/`. */
  readonly file?: string | undefined;
  readonly vitest: boolean;
}

export interface Kept {
  readonly file: string;
  readonly testFile: string | null;
  /** The operations and faults of the shrunk run, one per line. */
  readonly steps: readonly string[];
  readonly variants: Tally;
  /** Enough variants fail to tell a fix from chance. */
  readonly isConclusive: boolean;
}

/** Throws `BadInputError` unless a regression may be written there. Only a regression is overwritten. */
export function checkDestination(file: string | undefined): void {
  if (file === undefined) return;
  if (!isReproductionFile(file)) throw new BadInputError('bad-option', `--out ${file} must end in .json`);
  if (existsSync(file)) readReproduction(file);
}

export async function keep(request: KeepRequest, context: Context): Promise<Kept> {
  const { shrunk, file = defaultFileOf(shrunk) } = request;
  const { steps, baseline: measured } = await inWorker({ kind: 'baseline', known: shrunk }, context);
  // After the fix, the baseline that `shrink` measured is all that there is.
  const baseline = measured ?? shrunk.baseline;
  if (context.signal.aborted) throw new BadInputError('no-time', 'interrupted; no regression was written');
  if (baseline === undefined)
    throw new BadInputError(
      'does-not-fail',
      'neither the shrunk run nor its variants fail any more; keep it on a commit from before the fix',
    );
  const { file: _, ...scenario } = portable(shrunk.scenario, file);
  backUpOther(file, shrunk, context);
  write(file, reproductionText({ ...shrunk, scenario, baseline }));
  const testFile = request.vitest ? file.replace(/\.json$/, '.test.ts') : null;
  if (testFile !== null && existsSync(testFile))
    context.observer.note(`${displayPath(testFile)} exists, and is left as it is`);
  else if (testFile !== null) write(testFile, vitestText(path.basename(file)));
  const variants = totalOf(baseline);
  return { file, testFile, steps, variants, isConclusive: variants.failing >= FAILURES_MIN };
}

/** The name of the backup does not end in `.json`, so that a suite's pattern does not run it. */
function backUpOther(file: string, shrunk: Reproduction, { observer }: Context): void {
  const hash = existsSync(file) ? hashOf(readReproduction(file)) : undefined;
  if (hash === undefined || hash === hashOf(shrunk)) return;
  const backup = `${file}.${hash}.bak`;
  write(backup, readFileSync(file, 'utf8'));
  observer.note(`${displayPath(file)} held another regression, which is saved as ${displayPath(backup)}`);
}

function hashOf({ scenario, plan }: Reproduction): string {
  const hash = createHash('sha1').update(JSON.stringify([scenario.seed, scenario.settings, plan]));
  return hash.digest('hex').slice(0, 6);
}

function defaultFileOf(shrunk: Reproduction): string {
  const name = [path.parse(shrunk.scenario.target).name, shrunk.failure.type, hashOf(shrunk)].join('-');
  return path.join(DIRECTORY, `${name.replace(/[^\w-]+/g, '-').slice(-100)}.json`);
}

function vitestText(name: string): string {
  const literal = (text: string): string => (/^[\w ./-]*$/.test(text) ? `'${text}'` : JSON.stringify(text));
  return `import { checkFix } from 'faultline/vitest';
import { expect, it } from 'vitest';

it(${literal(`${path.parse(name).name} stays fixed`)}, async () => {
  const regression = new URL(${literal(`./${encodeURIComponent(name)}`)}, import.meta.url);
  expect(await checkFix(regression)).toBeValid();
}, 300_000);
`;
}

function write(file: string, text: string): void {
  guarded({ verb: 'write', path: file }, () => {
    createDirectory(path.dirname(file));
    writeFileSync(file, text);
  });
}
