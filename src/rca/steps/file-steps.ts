/** The steps of file operations, with the fate of each write, and what power failures have lost. */
import type { FileCall, FileLoss, ProgramAction } from '../../core/program-action.ts';
import type { FileDescriber } from './database-files.ts';
import { at, byteCount, type Draft } from './draft.ts';
import type { Moment } from './messages.ts';
import { concatenated, payloadText } from './payload.ts';

type Call = Extract<ProgramAction, { kind: 'file' }> & Moment;

/** Whether the data would mean nothing to a reader. */
type Opacity = (data: Uint8Array) => boolean;

/** What the file at a path of one node holds, if that is known. */
type Contents = (path: string) => string | undefined;

export interface FileWrite extends Moment {
  readonly node: string;
  readonly path: string;
  /** What the file holds, if it belongs to a known database. */
  readonly description?: string | undefined;
  /** The file holds a database's pages or binary records, which are often left unsynced on purpose. */
  readonly isOpaque: boolean;
  readonly operation: number | undefined;
  /** Its node loses power later in the run. Otherwise it does not matter whether the write was synced. */
  readonly precedesPowerLoss: boolean;
  /** It is the first of the calls that one step stands for. */
  startsStep?: true;
  /** When a sync has covered it. */
  synced?: Moment;
  /** The power failure that has lost some of it. */
  lost?: Moment;
  /** If that power failure has cut the file within the write: how many of its bytes remain. */
  keptBytes?: number | undefined;
}

export interface FileSteps {
  readonly steps: readonly Draft[];
  readonly writes: readonly FileWrite[];
}

/** A longer title would hide the write among the calls around it. */
const CALLS_MAX = 6;
/** Each call of a native program takes time, so none are simultaneous. */
const NATIVE_GAP_NS = 100e3;
const PAGE_BYTES_MIN = 512;

/** A `cited` action, such as a truncation, starts a step, so that the step has its source line. */
export function fileSteps(
  actions: readonly ProgramAction[],
  native: ReadonlySet<string>,
  cited: readonly number[] = [],
  describeFile?: FileDescriber,
): FileSteps {
  const contentsOn =
    (node: string): Contents =>
    (path) =>
      describeFile?.(node, path);
  const isOnEnv = actions.some(({ kind }) => kind === 'message');
  const opacityOn =
    (node: string): Opacity =>
    (data) =>
      isOnEnv ? isBinary(data) : native.has(node) && isPage(data);
  const lastPowerLoss = new Map(
    actions.flatMap(({ kind, node }, order) => (kind === 'power-loss' ? [[node, order] as const] : [])),
  );
  const precedesPowerLoss = ({ node, order }: Call): boolean => order < (lastPowerLoss.get(node) ?? -1);
  const writes = new Map<number, FileWrite>();
  const steps: Draft[] = [];
  const groups: Call[][] = [];
  /** Of each node: the calls since it last did anything else, and its writes that are not durable. */
  const open = new Map<string, Call[]>();
  const unsynced = new Map<string, Call[]>();
  actions.forEach((action, order) => {
    const { node, timeNs } = action;
    const pending = unsynced.get(node) ?? [];
    if (action.kind === 'ready' && action.isSynced) {
      for (const call of [...unsynced.values()].flat()) writes.get(call.order)!.synced = { order, timeNs };
      unsynced.clear();
    }
    if (action.kind === 'power-loss') {
      for (const call of pending) {
        const loss = action.losses.find((each) => isLost(call, each));
        if (loss === undefined) continue;
        Object.assign(writes.get(call.order)!, { lost: { order, timeNs }, keptBytes: keptBytes(call, loss) });
      }
      unsynced.delete(node);
      const step = { kind: 'loss', order, atMs: timeNs / 1e6, lanes: [node], stack: [], notes: [] } as const;
      for (const loss of action.losses)
        steps.push({ ...step, ...lossText(loss, opacityOn(node), describeFile?.(node, loss.path)) });
    }
    if (action.kind !== 'file') {
      if (action.kind !== 'receive' && action.kind !== 'close') open.delete(node);
      return;
    }
    const call = { ...action, order };
    if (call.call === 'write' && call.error === undefined) {
      const [path, isOpaque] = [call.paths[0]!, opacityOn(node)(call.data!)];
      writes.set(order, {
        order,
        timeNs,
        node,
        path,
        description: describeFile?.(node, path),
        isOpaque,
        operation: call.operation,
        precedesPowerLoss: precedesPowerLoss(call),
      });
      pending.push(call);
    }
    const isCovered = ({ file, changes }: Call) => file === call.file && changes! <= call.durableChanges!;
    if (call.file !== undefined && (call.call.endsWith('sync') || call.changes === call.durableChanges)) {
      for (const each of pending.filter(isCovered)) writes.get(each.order)!.synced = { order, timeNs };
      unsynced.set(
        node,
        pending.filter((each) => !isCovered(each)),
      );
    } else unsynced.set(node, pending);
    const group = cited.includes(order) && call.data === undefined ? undefined : open.get(node);
    if (group !== undefined && continues(group, call, native.has(node) ? NATIVE_GAP_NS : 0)) group.push(call);
    else {
      open.set(node, [call]);
      groups.push(open.get(node)!);
      if (writes.has(order)) writes.get(order)!.startsStep = true;
    }
  });
  const calls = groups.map((group) => {
    const step = stepOf(group, writes, opacityOn(group[0]!.node), contentsOn(group[0]!.node));
    // All notes are about syncs.
    return precedesPowerLoss(group[0]!) ? step : { ...step, notes: [] };
  });
  return { steps: [...steps, ...calls], writes: [...writes.values()] };
}

/** A step has one read or write, which may take many calls, and the simultaneous calls after it. */
function continues(group: readonly Call[], call: Call, gapNs: number): boolean {
  const last = group.at(-1)!;
  if (call.operation !== last.operation) return false;
  const isSimultaneous = call.timeNs - last.timeNs <= gapNs;
  if (call.data === undefined) return isSimultaneous && group.filter(({ data }) => !data).length < CALLS_MAX;
  if (call.call !== last.call || call.file !== last.file) return false;
  return call.call === 'read' || (isSimultaneous && call.offset === last.offset! + (last.data?.length ?? 0));
}

function stepOf(
  group: readonly Call[],
  writes: ReadonlyMap<number, FileWrite>,
  opacity: Opacity,
  contents: Contents,
): Draft {
  const { order, timeNs, node, stack, operation, call, paths } = group[0]!;
  const transfers = group.filter(({ data }) => data !== undefined);
  const data = concatenated(transfers.map((each) => each.data!));
  const titles = group.slice(Math.max(1, transfers.length)).map((each) => callText(each, contents, paths[0]));
  const isOpaque = opacity(data);
  const size = call === 'read' || isOpaque ? ` (${byteCount(data.length)})` : '';
  const write = writes.get(transfers.at(-1)?.order ?? -1);
  return {
    kind: 'file',
    order,
    atMs: timeNs / 1e6,
    lanes: [node],
    title: [callText(group[0]!, contents) + size, ...titles].join(', '),
    body: isOpaque ? '' : payloadText(data, call === 'read' ? 'end' : 'start'),
    notes: write === undefined ? syncNotes(group) : fateOf(write, group.at(-1)!.order),
    mishap: write?.lost ? 'lost' : group.some(({ error }) => error) ? 'failed' : undefined,
    stack,
    operation,
  };
}

/** The start of a database's page says nothing about what has changed in it. */
function isPage(data: Uint8Array): boolean {
  return data.length >= PAGE_BYTES_MIN && data.includes(0);
}

function isBinary(data: Uint8Array): boolean {
  return data.some((byte) => byte < 0x20 && !'\t\n\r'.includes(String.fromCharCode(byte)));
}

function callText({ call, paths, bytes, error }: FileCall, contents: Contents, known?: string): string {
  const [verb, link] = call === 'exchange' ? ['swap the names of', ' and '] : [call, ' to '];
  const names = paths.map((path, i) => pathText(path, i === 0 ? contents(path) : undefined));
  const on = paths.length === 1 && paths[0] === known ? '' : ` ${names.join(link)}`;
  return `${verb}${on}${bytes === undefined ? '' : ` to ${byteCount(bytes)}`}${error ? ` fails with ${error}` : ''}`;
}

/** Describes the call that a crash point prevented. Crash points have their own names for the syncs. */
export function preventedCallText(
  { call, path }: { readonly call: string; readonly path: string },
  description?: string,
): string {
  return `${call.startsWith('sync-') ? 'sync' : call} ${pathText(path || '.', description)}`;
}

function pathText(path: string, description: string | undefined): string {
  if (description !== undefined) return `${description} ${path}`;
  return path === '.' ? 'the data directory' : path;
}

/** An asynchronous sync is recorded when it ends, and covers only the changes before its start. */
function syncNotes(group: readonly Call[]): string[] {
  const isOvertaken = ({ call, error, changes = 0, durableChanges = changes }: Call) =>
    call.endsWith('sync') && error === undefined && durableChanges < changes;
  return group.some(isOvertaken)
    ? ['this sync began before the last write to the file, and does not cover it']
    : [];
}

function fateOf({ synced, lost, keptBytes, isOpaque }: FileWrite, lastOrder: number): string[] {
  if (lost !== undefined) {
    const failure = `lost in the power failure at ${at(lost.timeNs)}`;
    return [
      `not synced, ${keptBytes ? `partly ${failure}, which left ${byteCount(keptBytes)} of it` : failure}`,
    ];
  }
  if (isOpaque) return [];
  if (synced === undefined) return ['not synced'];
  return synced.order <= lastOrder ? [] : [`not synced until ${at(synced.timeNs)}`];
}

function isLost({ file, offset, data }: Call, loss: FileLoss): boolean {
  if (loss.file !== file) return false;
  const end = offset! + data!.length;
  const [before, after] = [loss.before!.subarray(offset, end), loss.after?.subarray(offset, end)];
  return loss.isNameLost || before.some((byte, i) => byte !== after?.[i]);
}

function keptBytes({ offset, data }: Call, { isNameLost, after }: FileLoss): number | undefined {
  const rest = isNameLost ? undefined : after?.subarray(offset);
  const isTorn = rest !== undefined && rest.length > 0 && rest.length < data!.length;
  return isTorn && rest.every((byte, i) => byte === data![i]) ? rest.length : undefined;
}

function lossText(
  { path, isNameLost, revertedDirectory, before, after }: FileLoss,
  opacity: Opacity,
  description: string | undefined,
): Pick<Draft, 'title' | 'body'> {
  const name = pathText(path, description);
  const file = pathText(path, description ?? 'the file');
  const older = description === undefined ? path : `version of ${name}`;
  const textOf = (data: Uint8Array) => (opacity(data) ? '' : payloadText(data));
  const unsynced = revertedDirectory ? `the parent of the directory ${revertedDirectory}` : 'its directory';
  const cause = `${unsynced} was not synced`;
  if (after === null) return { title: `loses ${file}: ${cause}`, body: textOf(before!) };
  if (before === null) return { title: `has ${file} again: ${cause}`, body: textOf(after) };
  if (isNameLost) return { title: `has an older ${older} again: ${cause}`, body: textOf(after) };
  const differing = before.findIndex((byte, i) => byte !== after[i]);
  if (differing === after.length) {
    const count = `${byteCount(before.length - differing)} of ${name} (${differing} remain)`;
    return { title: `loses the last ${count}`, body: textOf(before.subarray(differing)) };
  }
  const from = differing < 0 ? before.length : differing;
  return {
    title: `has older content in ${name} from byte ${from} on`,
    body: textOf(after.subarray(from)),
  };
}
