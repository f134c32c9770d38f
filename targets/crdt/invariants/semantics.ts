/** The sequential specification of the data types, on plain values. It holds within one atomic request. */

import { valueText } from '../../shared/invariants/wording.ts';
import type { Command } from '../requests.ts';
import type { MapField } from '../types/map.ts';

const OPERATIONS: Readonly<Record<string, readonly string[]>> = {
  'g-counter': ['increment'],
  'pn-counter': ['increment', 'decrement'],
  'g-set': ['add'],
  'or-set': ['add', 'remove'],
  'lww-register': ['write'],
  'mv-register': ['write'],
  sequence: ['insert', 'remove'],
  map: ['clear'],
};

export function isValid({ type, f, key, path, at, value }: Command): boolean {
  if (path.length > 16 || key.length + path.join('').length + at.length + value.length > 65_536) return false;
  if (f === 'read' || OPERATIONS[type]?.includes(f) !== true) return f === 'read' && type in OPERATIONS;
  if (type.endsWith('-counter')) return /^[1-9]\d*$/.test(value) && Number(value) <= 0xffff_ffff;
  return type !== 'sequence' || /^\d*$/.test(at);
}

function applied({ type, f, at, value }: Command, before: unknown): unknown {
  const list = before as readonly string[];
  if (type.endsWith('-counter')) return (before as number) + Number(value) * (f === 'increment' ? 1 : -1);
  if (type.endsWith('-set')) return [...list.filter((each) => each !== at), ...(f === 'add' ? [at] : [])];
  if (type.endsWith('-register')) return type === 'lww-register' ? value : [value];
  if (type === 'map') return [];
  if (f === 'insert') return list.toSpliced(at === '' ? list.length : Number(at), 0, value);
  return at === '' ? list.filter((each) => each !== value) : list.toSpliced(Number(at), 1);
}

function isSame(type: string, a: unknown, b: unknown): boolean {
  const normal = (value: unknown) => (type.endsWith('-set') ? (value as string[]).toSorted() : value);
  return JSON.stringify(normal(a)) === JSON.stringify(normal(b));
}

/** Describes the wrong result in a request that ends with a probe (`clients/probes.ts`), if there is one. */
export function wrongResult(
  commands: readonly Command[],
  values: readonly unknown[],
  isCausal: boolean,
): string | null {
  const update = commands.at(-3);
  // Without causal delivery, a position can hold an element and the one that it replaced.
  if (update?.key !== 'probe' || (update.type === 'sequence' && !isCausal)) return null;
  const { type, path } = update;
  const [before, , after, fields] = values.slice(-4);
  const expected = applied(update, before);
  if (!isSame(type, after, expected))
    return (
      `applied ${updateText(update)} ${valueText(before)} and got ${valueText(after)}, ` +
      `but should have got ${valueText(expected)}`
    );
  if (path.length === 0) return null;
  const field = (fields as readonly MapField[]).find(
    (each) => each.type === type && isSame('path', each.path, path),
  );
  return isSame(type, field?.value ?? [], after)
    ? null
    : `applied ${updateText(update)} in a map and got ${valueText(after)}, but the map lists that field as ${valueText(field?.value)}`;
}

/** `"add x" to the or-set` */
function updateText({ type, f, at, value }: Command): string {
  return `"${[f, at, value].filter(Boolean).join(' ')}" to the ${type}`;
}
