/** A database makes thousands of file calls that are its own business. These keep them out of the steps. */
import type { ProgramAction } from '../../core/program-action.ts';
import { at, type Draft } from './draft.ts';

/** More file steps in a row are a checkpoint, a recovery or the like. */
const BURST_MIN = 5;
const BURST_GAP_MS = 50;

export function nativeNodesOf(actions: readonly ProgramAction[]): Set<string> {
  return new Set(actions.filter(({ kind }) => kind === 'native').map(({ node }) => node));
}

/** Without the native nodes' reads, and without their file calls before the target was set up. */
export function withoutNativeReads(actions: readonly ProgramAction[]): readonly ProgramAction[] {
  const native = nativeNodesOf(actions);
  const ready = actions.findIndex(({ kind }) => kind === 'ready');
  return actions.filter(
    (action, order) =>
      action.kind !== 'file' || !native.has(action.node) || (action.call !== 'read' && order > ready),
  );
}

/** The first step of a burst stands for the others, except for those that have failed or were lost. */
export function withBurstsFolded(steps: readonly Draft[], native: ReadonlySet<string>): Draft[] {
  const bursts: Draft[][] = [];
  const open = new Map<string, Draft[]>();
  for (const step of steps) {
    const [node = ''] = step.lanes;
    if (step.kind !== 'file' || !native.has(node) || step.mishap !== undefined) {
      for (const lane of step.lanes) open.delete(lane);
      continue;
    }
    const burst = open.get(node);
    if (burst !== undefined && step.atMs - burst.at(-1)!.atMs <= BURST_GAP_MS) burst.push(step);
    else bursts.push(open.set(node, [step]).get(node)!);
  }
  const changed = new Map<Draft, Draft>();
  for (const [first, ...rest] of bursts.filter(({ length }) => length >= BURST_MIN)) {
    const note = `followed by ${rest.length} more file operations until ${at(rest.at(-1)!.atMs * 1e6)}`;
    changed.set(first!, { ...first!, notes: [...first!.notes, note] });
    for (const step of rest) changed.set(step, { ...step, isRoutine: true });
  }
  return steps.map((step) => changed.get(step) ?? step);
}
