/**
 * Client requests, which any node accepts, and their replies. A request is a list of commands that run
 * atomically: its reads see one state, and its updates become visible to others together or not at all.
 */
import { type Codec, readValue, wire, writeValue } from '../../src/index.ts';
import type { VersionVector } from '../shared/version-vector.ts';
import { vector } from './replica/batch.ts';
import type { Update } from './types/data-type.ts';
import type { Address } from './types/types.ts';

const { list, oneOf, orNull, record, text, uint } = wire;

/**
 * An operation and its target: the object with this type and key or, if `path` is not empty, the field at
 * that path in the map with this key. All types support `read`.
 */
export interface Command extends Update, Address {}

export interface Request {
  /** Chosen by the client and echoed in the reply. */
  readonly id: number;
  readonly commands: readonly Command[];
  /**
   * The session token: the updates that the node must have seen. A session starts with an empty token. Null
   * means no session, and no session guarantees.
   */
  readonly session: VersionVector | null;
}

export interface Reply {
  readonly id: number;
  /**
   * `ok`: applied and durable. `rejected`: a command is invalid, and nothing was applied. `behind`: this node
   * has not caught up to the session token or is not serving, and nothing was applied; try another node.
   */
  readonly status: 'ok' | 'rejected' | 'behind';
  /** The result of each command, null for updates. For a rejected request, one error message. */
  readonly values: readonly unknown[];
  /** In a session, the node's version vector, which becomes the next token. Otherwise empty. */
  readonly seen: VersionVector;
}

const value: Codec<unknown> = { encode: writeValue, decode: readValue };

export const request: Codec<Request> = record({
  id: uint,
  commands: list(
    record<Command>({ f: text, type: text, key: text, path: list(text), at: text, value: text }),
  ),
  session: orNull(vector),
});

export const reply: Codec<Reply> = record({
  id: uint,
  status: oneOf(['ok', 'rejected', 'behind'] as const),
  values: list(value),
  seen: vector,
});
