/** The four session guarantees, and the models that provide them. */

/** Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (PDIS 1994). */
export const GUARANTEES = [
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
] as const;
export type Guarantee = (typeof GUARANTEES)[number];

export type Guarantees = ReadonlySet<Guarantee>;

/** The weakest models that provide all of these guarantees. */
export function modelsPromising(guarantees: Guarantees): readonly string[] {
  const [only] = guarantees;
  if (guarantees.size <= 1 && only !== undefined) return [only];
  return [guarantees.has('writes-follow-reads') ? 'causal' : 'PRAM'];
}
