/** Says how the simulator itself may have made a native node fail. */
import type { Launcher, Refusal } from '../../../runtimes/program-runtime.ts';
import type { Machine } from '../../../sim/process.ts';

const LISTED_MAX = 6;

/** What the messages about the simulator's gaps must know about the target. */
export interface GapContext {
  /** The real deployment on which the user can cross-check a failure. */
  readonly crossCheckOn: string;
  /** The nodes are the containers of a project's services. */
  readonly areServices: boolean;
}

export const LOCAL_PROGRAMS: GapContext = { crossCheckOn: 'local', areServices: false };

/**
 * Undefined if no native program has run on these machines. After a fault, the fault is the likelier cause,
 * so only those refusals count that no earlier start of the node has met.
 */
export function gapHint(
  launcher: Launcher,
  machines: readonly Machine[],
  { isFaultFree }: { readonly isFaultFree: boolean },
  { crossCheckOn, areServices }: GapContext = LOCAL_PROGRAMS,
): string | undefined {
  const lists = machines.map((each) => launcher.refusalsOf?.(each)).filter((each) => each !== undefined);
  const refusals = lists.flat().filter(({ isNew }) => isFaultFree || isNew);
  if (lists.length === 0 || (!isFaultFree && refusals.length === 0)) return undefined;
  const gaps = [...listed('refused', 'call', refusals), ...listed('lacks', 'path', refusals)];
  if (areServices) gaps.push('gives containers no Internet');
  const what =
    gaps.length === 0
      ? 'the program used no feature that the simulator is known to lack'
      : `the simulator ${gaps.join(', and ')}`;
  return `${what}; ${crossCheckAdvice(crossCheckOn)}`;
}

/** Undefined if no program has missed a file of the host's `/tmp`. */
export function hiddenTmpHint(missed: readonly string[]): string | undefined {
  if (missed.length === 0) return undefined;
  const paths = missed.slice(-LISTED_MAX).join(', ');
  return `the simulator hides the host's /tmp, so it lacks ${paths}; move that into the target's directory, or out of /tmp`;
}

export function crossCheckAdvice(deployment: string): string {
  return `to rule out the simulator as the cause, cross-check with --on ${deployment}`;
}

/** The latest come first, because they are nearest to the failure. */
export function listed(verb: string, kind: Refusal['kind'], refusals: readonly Refusal[]): string[] {
  const names = [...new Set(refusals.flatMap((each) => (each.kind === kind ? each.name : [])).reverse())];
  const more = names.length > LISTED_MAX ? ` and ${names.length - LISTED_MAX} more` : '';
  return names.length === 0 ? [] : [`${verb} ${names.slice(0, LISTED_MAX).join(', ')}${more}`];
}
