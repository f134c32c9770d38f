/** A procedure's verdict: legal, or illegal because of a few calls. Undefined if it cannot decide. */
export type Decision =
  | { readonly legal: true }
  /** `culprits`: positions of calls that are illegal on their own, whatever other calls are added. */
  | {
      readonly legal: false;
      readonly culprits: readonly number[];
      /** True if no culprit can be removed. Omitted if unknown. */
      readonly isMinimal?: boolean;
    };

export const LEGAL: Decision = { legal: true };
/** Sentinel position for a missing call. */
export const ABSENT = -1;

export function illegal(culprits: readonly number[], isMinimal = false): Decision {
  const present = culprits.filter((position) => position !== ABSENT);
  return { legal: false, culprits: [...new Set(present)].sort((a, b) => a - b), isMinimal };
}
