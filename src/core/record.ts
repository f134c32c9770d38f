/** Narrows a value of unknown shape, such as parsed JSON, so that its fields can be read. */

/** True for every object except an array. */
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
