/** A message between two nodes of a simulated run. */
import type { NodeId } from './node.ts';

export interface SentMessage {
  /** Its ordinal among all messages between nodes; stable across runs with the same prefix. */
  readonly number: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly sentNs: number;
  /** Null if it was lost, or blocked by a fault. */
  readonly arrivesNs: number | null;
  readonly message: unknown;
}

const FIELDS_MAX = 5;
const ITEM_KINDS_MAX = 3;

/**
 * The kind of a message, such as `append`. A wrapper has the kind of its content, and a batch is `peer(batch,
 * beat)`.
 */
export function messageKind(message: unknown): string {
  const { kind = 'message', ...fields } = unwrapped(message);
  const items: unknown[] = Object.values(fields).find(Array.isArray) ?? [];
  const kinds = new Set(items.map((item) => unwrapped(item).kind).filter((each) => typeof each === 'string'));
  return kinds.size === 0 ? String(kind) : `${kind}(${[...kinds].slice(0, ITEM_KINDS_MAX).join(', ')})`;
}

/** Its kind and scalar fields: `vote term 3, to n2`. A wrapper is described by its content. */
export function messageText(message: unknown): string {
  const plain = Object.entries(unwrapped(message)).filter(
    ([name, value]) => name !== 'kind' && typeof value !== 'object' && value !== '' && value !== false,
  );
  const told = plain.slice(0, FIELDS_MAX).map(([name, value]) => `${name} ${String(value)}`);
  return `${messageKind(message)} ${told.join(', ')}`.trimEnd();
}

/** A message may be anything: bytes, text and numbers have no fields. */
export function unwrapped(message: unknown): Readonly<Record<string, unknown>> {
  if (typeof message !== 'object' || message === null || ArrayBuffer.isView(message)) return {};
  const fields = message as Readonly<Record<string, unknown>>;
  return typeof fields.message === 'object' && fields.message !== null ? unwrapped(fields.message) : fields;
}
