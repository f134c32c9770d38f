/** A message between two nodes of a simulated run. */
import type { NodeId } from './node.ts';

export interface SentMessage {
  /** Its place among all messages between nodes; with the same past it is the same message in every run. */
  readonly number: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly sentNs: number;
  /** Null where it got lost, or met a fault that may hold it back. */
  readonly arrivesNs: number | null;
  readonly message: unknown;
}

const FIELDS_MAX = 5;
const ITEM_KINDS_MAX = 3;

/** `append`; of what it wraps, where it wraps another; `peer(batch, beat)` where it has a list of others. */
export function messageKind(message: unknown): string {
  const { kind = 'message', ...fields } = unwrapped(message);
  const items: unknown[] = Object.values(fields).find(Array.isArray) ?? [];
  const kinds = new Set(items.map((item) => unwrapped(item).kind).filter((each) => typeof each === 'string'));
  return kinds.size === 0 ? String(kind) : `${kind}(${[...kinds].slice(0, ITEM_KINDS_MAX).join(', ')})`;
}

/** Its kind and its plain fields: `vote term 3, to n2`; what it wraps is told in its place. */
export function messageText(message: unknown): string {
  const plain = Object.entries(unwrapped(message)).filter(
    ([name, value]) => name !== 'kind' && typeof value !== 'object' && value !== '' && value !== false,
  );
  const told = plain.slice(0, FIELDS_MAX).map(([name, value]) => `${name} ${String(value)}`);
  return `${messageKind(message)} ${told.join(', ')}`.trimEnd();
}

/** A message may be anything: bytes, text and numbers have no fields. */
function unwrapped(message: unknown): Readonly<Record<string, unknown>> {
  if (typeof message !== 'object' || message === null || ArrayBuffer.isView(message)) return {};
  const fields = message as Readonly<Record<string, unknown>>;
  return typeof fields.message === 'object' && fields.message !== null ? unwrapped(fields.message) : fields;
}
