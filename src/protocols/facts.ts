/** What a request does to the data of its server, as far as the request alone shows that. */

export interface Access {
  /** A call that may write is a `write`. `other` concerns no data, as a ping or a setting does. */
  readonly kind: 'read' | 'write' | 'begin' | 'commit' | 'rollback' | 'other';
  /** Tables or keys, in the order in which the request names them. */
  readonly reads: readonly string[];
  /** A procedure, a trigger or a script may write more than these. */
  readonly writes: readonly string[];
  /** What a write does to existing data. `takes` also returns the data, as a pop does. */
  readonly change?: 'adds' | 'replaces' | 'removes' | 'takes' | 'unknown' | undefined;
}

export interface Facts extends Access {
  /** The request without its values. Stored fault plans contain these names, and reports are shared. */
  readonly name: string;
}

export const NO_ACCESS: Access = { kind: 'other', reads: [], writes: [] };
export const UNKNOWN_WRITE: Access = { kind: 'write', reads: [], writes: [], change: 'unknown' };

/** The access of a request that has several parts, such as a script. The first write decides its change. */
export function combinedAccess<T extends Access>(parts: readonly T[]): Partial<T> & Access {
  const main =
    parts.find(({ writes }) => writes.length > 0) ??
    parts.find(({ kind }) => kind === 'write') ??
    parts.find(({ kind }) => kind === 'read') ??
    parts.find(({ kind }) => kind !== 'other') ??
    (NO_ACCESS as T);
  return {
    ...main,
    reads: [...new Set(parts.flatMap(({ reads }) => reads))],
    writes: [...new Set(parts.flatMap(({ writes }) => writes))],
  };
}
