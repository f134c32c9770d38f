/** The evidence of corruption: how a deployment records it, and how a summary names its files. */
import type { Effect } from '../../cluster.ts';
import { terminalLine } from '../../escaping/terminal-text.ts';
import type { NodeId } from '../../node.ts';
import { grouped } from '../../wording.ts';
import type { FaultRecord } from '../fault-record.ts';

const FILES_SHOWN_MAX = 4;
const NAME_CHARS_MAX = 80;

/** A range of a file that was corrupted or truncated. */
export interface FileDamage {
  readonly file: string;
  readonly offset: number;
  readonly bytes: number;
}

/** The number of faults that hit a file, on any node. */
export interface DamagedFile {
  readonly file: string;
  readonly faults: number;
}

/** By node, what was corrupted, or why nothing was. */
export type DamageOutcome = readonly [NodeId, FileDamage | { readonly reason?: string }];

export function damageEffect(outcomes: readonly DamageOutcome[]): Effect {
  const damaged = outcomes.flatMap(([node, each]) => ('file' in each ? [[node, each] as const] : []));
  const count = damaged.reduce((sum, [, { bytes }]) => sum + bytes, 0);
  const [reason] = outcomes.flatMap(([, each]) => ('reason' in each ? each.reason : []));
  const evidence = { bytesDamaged: count, damaged: Object.fromEntries(damaged) };
  return { count, evidence: count > 0 || reason === undefined ? evidence : { ...evidence, reason } };
}

export function damagedFilesOf(faults: readonly Pick<FaultRecord, 'evidence'>[]): DamagedFile[] {
  const files = faults.flatMap(({ evidence }) => Object.values(Object(evidence.damaged)));
  const names = files.map((each): unknown => Object(each).file);
  return mergedDamagedFiles(names.flatMap((file) => (typeof file === 'string' ? { file, faults: 1 } : [])));
}

/** Each file once, the most often hit first. */
export function mergedDamagedFiles(all: readonly DamagedFile[]): DamagedFile[] {
  const counts = new Map<string, number>();
  for (const { file, faults } of all) counts.set(file, (counts.get(file) ?? 0) + faults);
  const merged = [...counts].map(([file, faults]) => ({ file, faults }));
  return merged.sort((a, b) => b.faults - a.faults || (a.file < b.file ? -1 : 1));
}

/** `raft/raft.db (5), node-id (1)` */
export function damagedFilesText(files: readonly DamagedFile[]): string {
  const items = files.map(({ file, faults }) => `${shownName(file)} (${grouped(faults)})`);
  return boundedList(items, FILES_SHOWN_MAX);
}

export function namesText(paths: readonly string[], countMax: number): string {
  return boundedList(paths.map(shownName), countMax);
}

/** The end of a path says more than its start. */
function shownName(path: string): string {
  return terminalLine(path.length > NAME_CHARS_MAX ? `…${path.slice(-NAME_CHARS_MAX)}` : path);
}

function boundedList(items: readonly string[], countMax: number): string {
  const more = items.length > countMax ? ` and ${grouped(items.length - countMax)} more` : '';
  return items.slice(0, countMax).join(', ') + more;
}
