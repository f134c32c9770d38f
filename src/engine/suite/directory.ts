/** Finds the directory of a suite: a new one, an interrupted one to resume, or the previous one. */

import { readdirSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { isMissing } from '../../store/file-errors.ts';
import { safePart } from '../../store/run-name.ts';
import { modulesOf } from '../../store/scenario-modules.ts';
import { displayPath } from '../../text/format.ts';
import { SUITE_VERSION, type SuiteOutcome } from '../../views/suite.ts';
import { provenanceOf } from '../provenance.ts';
import type { Shard } from './shard.ts';
import { hasEnded, holdsSuite, readHead, readOutcome, type SuiteHead, SuiteStore } from './suite-store.ts';
import { type Cell, isError } from './unit.ts';

const SUITES = 'suites';
const COMMIT_CHARS = 12;

export interface SuiteDirectories {
  readonly runsDir: string;
  /** Where to write; by default a new directory under `runsDir`. */
  readonly out?: string | undefined;
  /** The suite to compare with; by default the latest finished one of the same name. */
  readonly previous?: string | undefined;
}

export interface OpenRequest extends SuiteDirectories {
  readonly name: string;
  readonly shard: Shard | null;
  /** The id that seeds derive from; by default the commit and the date. */
  readonly night?: string | undefined;
  readonly resume: boolean;
  cellsOf(night: string): Promise<Cell[]>;
}

export interface OpenSuite {
  readonly store: SuiteStore;
  readonly cells: readonly Cell[];
}

export async function openSuite(request: OpenRequest): Promise<OpenSuite> {
  const { name, shard } = request;
  const provenance = await provenanceOf(new Date());
  const before = request.resume ? interrupted(request) : null;
  if (before !== null) {
    const cells = await request.cellsOf(before.head.night);
    checkSame(before, { cells, provenance });
    return { store: before, cells };
  }
  const night = request.night ?? defaultRunId(provenance);
  const cells = await request.cellsOf(night);
  const plain = cells.map(({ work: _, ...cell }) => cell);
  const head = { version: SUITE_VERSION, name, night, shard, cells: plain, provenance } as const;
  return { store: createSuite(head, request, '--resume continues it, or name another directory'), cells };
}

/** `advice` completes the error message if the directory is in use. */
export function createSuite(head: SuiteHead, { runsDir, out }: SuiteDirectories, advice: string): SuiteStore {
  const { name, shard, provenance } = head;
  const part = shard === null ? '' : `-${shard.number}of${shard.count}`;
  const stamp = provenance.startedAt.replaceAll(/[-:]/g, '');
  const dir = out ?? path.join(runsDir, SUITES, `${stamp}-${safePart(name)}${part}`);
  if (holdsSuite(dir))
    throw new BadInputError('folder-in-use', `${displayPath(dir)} holds a suite already; ${advice}`);
  return SuiteStore.create(dir, head);
}

/** `3f2a1b9c8d7e-2026-12-21` */
function defaultRunId({ git, startedAt }: SuiteHead['provenance']): string {
  const commit = git === null ? 'no-commit' : git.replace(/^(\w+)/, (hash) => hash.slice(0, COMMIT_CHARS));
  return `${commit}-${startedAt.slice(0, 'yyyy-mm-dd'.length)}`;
}

/** Null if there is nothing to resume. */
function interrupted({ name, shard, out, runsDir }: OpenRequest): SuiteStore | null {
  if (out !== undefined) return holdsSuite(out) ? new SuiteStore(out) : null;
  const dir = suiteDirectories(runsDir).find((directory) => {
    if (hasEnded(directory)) return false;
    const head = readHead(directory);
    return head.name === name && JSON.stringify(head.shard) === JSON.stringify(shard);
  });
  return dir === undefined ? null : new SuiteStore(dir);
}

/** Results from two versions of a system must not be mixed. */
function checkSame(
  { dir, head, lines }: SuiteStore,
  now: Pick<OpenSuite, 'cells'> & Pick<SuiteHead, 'provenance'>,
): void {
  const reject = (what: string) => {
    const message = `${displayPath(dir)} cannot be resumed: ${what}; without --resume a new one starts`;
    return new BadInputError('suite-changed', message);
  };
  for (const part of ['git', 'faultline'] as const)
    if (head.provenance[part] !== now.provenance[part])
      throw reject(
        `it was started with ${part} ${head.provenance[part]}, and this is ${now.provenance[part]}`,
      );
  const idsOf = (cells: SuiteHead['cells']) => JSON.stringify(cells.map(({ id, seeds }) => [id, seeds]));
  if (idsOf(head.cells) !== idsOf(now.cells)) throw reject('the suite file has different tests now');
  // Stored scenarios are run again, so they may name only the modules that the suite file names.
  const named = new Set(
    now.cells.flatMap(({ work }) => modulesOf('input' in work ? work.input : work.scenario)),
  );
  const other = lines
    .flatMap((line) => (isError(line) ? [] : modulesOf(line.scenario)))
    .find((file) => !named.has(file));
  if (other !== undefined)
    throw reject(`its results name the module ${other}, which the suite file does not`);
}

export function previousOutcome(
  { previous, runsDir }: SuiteDirectories,
  { dir, head }: SuiteStore,
): SuiteOutcome | null {
  if (previous !== undefined) return outcomeIn(previous);
  for (const directory of suiteDirectories(runsDir)) {
    if (path.resolve(directory) === path.resolve(dir) || !hasEnded(directory)) continue;
    const other = readHead(directory);
    if (other.name === head.name && other.shard === null) return outcomeIn(directory);
  }
  return null;
}

function outcomeIn(directory: string): SuiteOutcome {
  const outcome = readOutcome(directory);
  if (outcome !== null) return outcome;
  const message = `--previous: ${displayPath(directory)} holds no finished suite`;
  throw new BadInputError('no-such-suite', message);
}

/** The latest first. */
function suiteDirectories(runsDir: string): string[] {
  const directory = path.join(runsDir, SUITES);
  try {
    const names = readdirSync(directory).sort().reverse();
    return names.map((name) => path.join(directory, name)).filter(holdsSuite);
  } catch (thrown) {
    if (isMissing(thrown)) return [];
    throw thrown;
  }
}
