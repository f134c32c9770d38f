/** A delete that returns whether its key had a value, as `DEL` does in Redis. */
import type { Effect, ModelOp, ModelOperation, Wording } from './model.ts';

export const TEST_AND_DELETE: ModelOperation = {
  f: 'test-and-delete',
  takes: 'key',
  gives: 'whether there was a value',
  doc: 'Removes the value. A result other than `true` or `false` is not checked.',
};

/** `absent` is the state without a value. */
export function deletionEffect({ output }: ModelOp, absent: unknown): Effect {
  if (output === false) return { needs: absent };
  return output === true ? { denies: absent, sets: absent } : { sets: absent };
}

export function deletionWording({ output }: ModelOp, at = ''): Wording {
  if (typeof output !== 'boolean') return { noun: `delete${at}`, did: `deleted what was there${at}` };
  const what = `${output ? 'a value' : 'nothing'}${at}`;
  return { noun: `delete of ${what}`, did: `found ${what} to delete` };
}
