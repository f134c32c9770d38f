/**
 * Copies files that another process may be writing. It repeats until nothing has changed during a pass, so
 * the copy is what a crash at that moment would have left, and a database can recover from it.
 */
import {
  type BigIntStats,
  chmodSync,
  constants,
  copyFileSync,
  existsSync,
  lchownSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { CopyPlan } from '../isolation/private-mounts.ts';

export const COPY_BYTES_MAX = 2 * 1024 ** 3;
const PASSES_MAX = 20;

export interface CopyRequest extends CopyPlan {
  /** The directories below which the paths of the plan are read and written. */
  readonly from: string;
  readonly to: string;
}

export interface CopyProblem {
  readonly kind: 'too-large' | 'changing';
  readonly path: string;
}

/** Parents precede their children. */
type Listing = Map<string, BigIntStats>;

export function copyTrees(request: CopyRequest, bytesMax = COPY_BYTES_MAX): CopyProblem | undefined {
  const { sources, missing, to } = request;
  for (const source of sources) mkdirSync(dirname(join(to, source)), { recursive: true });
  let copied: Listing = new Map();
  for (let pass = 0; ; pass++) {
    const listing = list(request, bytesMax);
    if (!(listing instanceof Map)) return listing;
    const removed = [...copied.keys()].filter((path) => !listing.has(path));
    const changed = [...listing.keys()].filter(
      (path) => !isSame(listing.get(path)!, copied.get(path), path, request),
    );
    const [first] = [...changed, ...removed];
    if (first === undefined) break;
    if (pass === PASSES_MAX) return { kind: 'changing', path: first };
    for (const path of removed.reverse()) rmSync(join(to, path), { recursive: true, force: true });
    for (const path of changed) ignoringRemoval(() => copy(path, listing.get(path)!, request));
    copied = listing;
  }
  for (const path of missing) if (!existsSync(join(to, path))) mkdirSync(join(to, path), { recursive: true });
  return undefined;
}

/** Leaves out sockets, FIFOs and devices, which lead to processes and hardware outside the run. */
function list({ sources, empty, from }: CopyRequest, bytesMax: number): Listing | CopyProblem {
  const listing: Listing = new Map();
  let bytes = 0;
  const visit = (path: string): void => {
    const stats = lstatSync(join(from, path), { bigint: true });
    if (!stats.isFile() && !stats.isDirectory() && !stats.isSymbolicLink()) return;
    listing.set(path, stats);
    if (empty.includes(path)) return;
    bytes += Number(stats.size);
    if (!stats.isDirectory()) return;
    for (const name of readdirSync(join(from, path)))
      if (bytes <= bytesMax) ignoringRemoval(() => visit(join(path, name)));
  };
  for (const path of sources) {
    ignoringRemoval(() => visit(path));
    if (bytes > bytesMax) return { kind: 'too-large', path };
  }
  return listing;
}

function isSame(
  now: BigIntStats,
  before: BigIntStats | undefined,
  path: string,
  { empty }: CopyRequest,
): boolean {
  if (before?.mode !== now.mode) return false;
  if (now.isDirectory() || empty.includes(path)) return true;
  return now.ino === before.ino && now.size === before.size && now.ctimeNs === before.ctimeNs;
}

function copy(path: string, stats: BigIntStats, { from, to, empty }: CopyRequest): void {
  const [source, target] = [join(from, path), join(to, path)];
  const isKept = stats.isDirectory() && lstatSync(target, { throwIfNoEntry: false })?.isDirectory();
  if (!isKept) rmSync(target, { recursive: true, force: true });
  if (stats.isDirectory()) mkdirSync(target, { recursive: true });
  else if (stats.isSymbolicLink()) symlinkSync(readlinkSync(source), target);
  else if (empty.includes(path)) writeFileSync(target, '');
  else copyFileSync(source, target, constants.COPYFILE_FICLONE);
  lchownSync(target, Number(stats.uid), Number(stats.gid));
  if (!stats.isSymbolicLink()) chmodSync(target, Number(stats.mode) & 0o7777);
  lutimesSync(target, stats.atime, stats.mtime);
}

/** The next pass sees that the file is gone. */
function ignoringRemoval(act: () => void): void {
  try {
    act();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}
