/**
 * Compares plain data with what a reference model expects. Returns the first difference as a path with both
 * values, or undefined. Fields of `actual` that `expected` does not have are ignored.
 */
export function difference(actual: unknown, expected: unknown): string | undefined {
  if (actual === expected) return undefined;
  if (typeof actual !== 'object' || typeof expected !== 'object' || actual === null || expected === null)
    return ` is ${textOf(actual)}, not ${textOf(expected)}`;
  if (Array.isArray(expected) && (actual as unknown[]).length !== expected.length)
    return ` has the length ${(actual as unknown[]).length}, not ${expected.length}`;
  for (const key in expected) {
    const found = difference(actual[key as keyof object], expected[key as keyof object]);
    if (found !== undefined) return `.${key}${found}`;
  }
  return undefined;
}

function textOf(value: unknown): string {
  return JSON.stringify(value) ?? 'absent';
}
