/** The file calls from which a search learns how a server stores its data. */

/** With these calls, a program replaces or discards data that it has stored. */
export const REWRITE_STEPS = ['rename', 'truncate', 'remove'] as const;
export type RewriteStep = (typeof REWRITE_STEPS)[number];
export type CountedStep = RewriteStep | 'write';

/** How often the servers of a run have made each call. A call that they never made is omitted. */
export type FileCallCounts = Readonly<Partial<Record<CountedStep, number>>>;

export function isCounted(step: string): step is CountedStep {
  return step === 'write' || (REWRITE_STEPS as readonly string[]).includes(step);
}
