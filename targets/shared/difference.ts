/** Compares plain data with what a reference model expects. */

export interface Difference {
  /** The keys that lead to the two values, outermost first. */
  readonly path: readonly string[];
  /** Two arrays differ in length. */
  readonly isLength: boolean;
  readonly actual: unknown;
  readonly expected: unknown;
}

/** Fields of `actual` that `expected` does not have are ignored. */
export function firstDifference(actual: unknown, expected: unknown): Difference | undefined {
  if (actual === expected) return undefined;
  if (typeof actual !== 'object' || typeof expected !== 'object' || actual === null || expected === null)
    return { path: [], isLength: false, actual, expected };
  if (Array.isArray(expected) && (actual as unknown[]).length !== expected.length)
    return { path: [], isLength: true, actual: (actual as unknown[]).length, expected: expected.length };
  for (const key in expected) {
    const found = firstDifference(actual[key as keyof object], expected[key as keyof object]);
    if (found !== undefined) return { ...found, path: [key, ...found.path] };
  }
  return undefined;
}

/** The first difference as a path with both values. Clients throw this text, so it enters trace hashes. */
export function difference(actual: unknown, expected: unknown): string | undefined {
  const found = firstDifference(actual, expected);
  if (found === undefined) return undefined;
  const path = found.path.map((key) => `.${key}`).join('');
  const verb = found.isLength ? 'has the length' : 'is';
  return `${path} ${verb} ${textOf(found.actual)}, not ${textOf(found.expected)}`;
}

function textOf(value: unknown): string {
  return JSON.stringify(value) ?? 'absent';
}
