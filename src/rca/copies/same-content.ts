/** Compares two values or messages, which may hold bytes, maps and big integers. */

export function hasSameContent(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return false;
  if (one instanceof Uint8Array && other instanceof Uint8Array) return Buffer.compare(one, other) === 0;
  const [own, others] = [entriesOf(one), entriesOf(other)];
  return (
    own.length === others.length &&
    own.every(([name, each], i) => hasSameContent(name, others[i]![0]) && hasSameContent(each, others[i]![1]))
  );
}

function entriesOf(value: object): [unknown, unknown][] {
  return value instanceof Map || value instanceof Set ? [...value.entries()] : Object.entries(value);
}
