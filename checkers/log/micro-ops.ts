/**
 * Parses the micro-operations in a log operation's value:
 * - `["send", key, value]` completes as `["send", key, [offset, value]]`.
 * - `["poll"]` completes as `["poll", {key: [[offset, value], …]}]`.
 * - `["rebalance", [key, …]]` records that the assignment of these keys changed at that point.
 *
 * An offset is an integer (see also `large-offsets.ts`), or null if unknown. A value is anything but a list.
 */
import { type Key, NONE } from '../../src/index.ts';
import { formatValue } from '../lib/findings.ts';
import type { LargeOffsets } from './large-offsets.ts';

/** Receives the micro-operations in order. */
export interface MicroOpVisitor {
  /** `offset` is `NONE` if unknown. */
  sent(key: Key, value: unknown, offset: number): void;
  readonly largeOffsets?: Pick<LargeOffsets, 'codeOf'>;
  pollBegins(): void;
  polled(key: Key, value: unknown, offset: number): void;
  rebalanced(keys: readonly Key[]): void;
}

/** Returns an error message for a malformed micro-operation: `holds 7, which is not …`. */
export function eachMicroOp(value: unknown, visitor: MicroOpVisitor): string | undefined {
  if (!Array.isArray(value))
    return `has the value ${formatValue(value)}, which is not a list of sends and polls`;
  for (const micro of value) {
    const isRead = Array.isArray(micro) && readMicroOp(micro, visitor);
    if (!isRead) return `holds ${formatValue(micro)}, which is not a well-formed send, poll or rebalance`;
  }
  return undefined;
}

/** False if it is not a valid micro-operation. */
function readMicroOp(micro: readonly unknown[], visitor: MicroOpVisitor): boolean {
  const [f, first, second] = micro;
  if (f === 'send') return isKey(first) && micro.length === 3 && readSend(first, second, visitor);
  if (f === 'poll') {
    visitor.pollBegins();
    return micro.length === 1 || first === null || readPoll(first, visitor);
  }
  if (f !== 'rebalance' || !isKeyList(first)) return false;
  visitor.rebalanced(first);
  return true;
}

function readSend(key: Key, value: unknown, visitor: MicroOpVisitor): boolean {
  if (!Array.isArray(value)) {
    visitor.sent(key, value, NONE);
    return true;
  }
  const offset = offsetOf(value, visitor);
  if (offset === undefined) return false;
  visitor.sent(key, value[1], offset);
  return true;
}

function readPoll(messages: unknown, visitor: MicroOpVisitor): boolean {
  if (typeof messages !== 'object' || messages === null || Array.isArray(messages)) return false;
  for (const key in messages) {
    const pairs = (messages as Readonly<Record<string, unknown>>)[key];
    if (!Array.isArray(pairs)) return false;
    for (const pair of pairs) {
      const offset = Array.isArray(pair) ? offsetOf(pair, visitor) : undefined;
      if (offset === undefined) return false;
      visitor.polled(key, pair[1], offset);
    }
  }
  return true;
}

/** The offset of an [offset, value] pair; undefined if the pair is malformed. */
function offsetOf(pair: readonly unknown[], { largeOffsets }: MicroOpVisitor): number | undefined {
  if (pair.length !== 2 || Array.isArray(pair[1])) return undefined;
  const [offset] = pair;
  if (offset === null) return NONE;
  return Number.isSafeInteger(offset) && (offset as number) >= 0
    ? (offset as number)
    : largeOffsets?.codeOf(offset);
}

export function isKey(value: unknown): value is Key {
  return typeof value === 'string' || (typeof value === 'number' && Number.isFinite(value));
}

export function isKeyList(value: unknown): value is readonly Key[] {
  return Array.isArray(value) && value.every(isKey);
}
