/**
 * A lock whose every acquire returns a fencing token greater than all earlier tokens. The owner is the
 * process. The lock never expires, so a crashed process holds it forever.
 */
import { formatValue, isRejection, type Model, type ModelOp, type OpKind } from './model.ts';

interface Lock {
  /** Null if the lock is free. */
  readonly owner: number | null;
  /** The last token issued; null if there is none yet. */
  readonly token: number | null;
}

function isToken(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value);
}

function kindOf({ f, value, output, outcome }: ModelOp): OpKind | undefined {
  if (f !== 'acquire' && f !== 'release') return undefined;
  if (outcome === 'fail') return 'pure';
  if (f === 'acquire') return outcome === 'info' || isToken(output) ? 'strict' : undefined;
  return (value ?? null) === null || isToken(value) ? 'strict' : undefined;
}

function stepOf({ owner, token }: Lock, op: ModelOp): Lock | undefined {
  const { f, value, output, outcome, process = -1 } = op;
  const mine = owner === process;
  if (outcome === 'fail') {
    const rejected = f === 'acquire' ? owner !== null : !mine;
    return rejected ? { owner, token } : undefined;
  }
  if (f === 'release')
    return mine && (!isToken(value) || value === token) ? { owner: null, token } : undefined;
  if (owner !== null) return undefined;
  // An indeterminate acquire's token is unknown; the least restrictive choice leaves all later tokens legal.
  if (outcome === 'info') return { owner: process, token };
  const given = output as number;
  return token === null || given > token ? { owner: process, token: given } : undefined;
}

export const fencedMutex: Model = {
  name: 'fenced-mutex',
  summary: 'a lock that issues a larger fencing token on each acquire; initially free',
  operations: [
    {
      f: 'acquire',
      takes: 'null',
      gives: 'the token, a number',
      doc: 'Acquires the lock; legal only if it is free.',
    },
    {
      f: 'release',
      takes: 'null, or the token',
      gives: 'anything',
      doc: 'Releases the lock; legal only for its owner, with the latest token if one is given.',
    },
  ],
  init: { owner: null, token: null },
  usesProcess: true,
  kind: kindOf,
  step: (state, op) => stepOf(state as Lock, op),
  observesFailure: isRejection,
  describe({ f, value, output, outcome }) {
    if (outcome === 'fail') {
      const did =
        f === 'acquire' ? 'was told that the lock is held' : 'was told that it does not hold the lock';
      return { noun: `failed ${f}`, did };
    }
    const token = f === 'acquire' ? output : value;
    const of = isToken(token) ? ` of token ${formatValue(token)}` : '';
    const did = f === 'acquire' ? 'acquired the lock' : 'released the lock';
    return { noun: `${f}${of}`, did: isToken(token) ? `${did} with token ${formatValue(token)}` : did };
  },
  describeState(state) {
    const { owner, token } = state as Lock;
    const last = token === null ? 'no token given yet' : `last token ${token}`;
    return `${owner === null ? 'free' : `held by process ${owner}`}, ${last}`;
  },
};
