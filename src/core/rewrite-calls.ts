/** The file calls with which a program replaces or discards data that it has stored. */

export const REWRITE_STEPS = ['rename', 'truncate', 'remove'] as const;
export type RewriteStep = (typeof REWRITE_STEPS)[number];

/** How often the servers of a run have made each call. A call that they never made is omitted. */
export type RewriteCalls = Readonly<Partial<Record<RewriteStep, number>>>;

export function isRewrite(step: string): step is RewriteStep {
  return (REWRITE_STEPS as readonly string[]).includes(step);
}
