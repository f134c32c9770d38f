/** Validates `--key-dist` and `--max-writes-per-key`. */
import { BadInputError } from '../../core/errors.ts';
import { WRITES_PER_KEY_MAX } from '../../core/limits.ts';
import { unknownName } from '../../core/nearest.ts';
import { KEY_DISTRIBUTIONS, type KeyPoolOptions, type Workload } from '../../core/workload.ts';

/** Only the options that were given. A workload that would silently ignore them is rejected. */
export function resolveKeyOptions(
  { keyDist, maxWritesPerKey }: KeyPoolOptions,
  workload: Workload,
): KeyPoolOptions {
  if (keyDist === undefined && maxWritesPerKey === undefined) return {};
  if (!workload.usesKeyPool) {
    const option = keyDist === undefined ? '--max-writes-per-key' : '--key-dist';
    const message = `${option} applies to append, rw-register and predicate, not to the workload "${workload.name}"`;
    throw new BadInputError('bad-option', message);
  }
  if (keyDist !== undefined && !KEY_DISTRIBUTIONS.includes(keyDist))
    throw new BadInputError('bad-option', unknownName('key distribution', keyDist, KEY_DISTRIBUTIONS));
  if (maxWritesPerKey === undefined) return keyDist === undefined ? {} : { keyDist };
  if (!Number.isInteger(maxWritesPerKey) || maxWritesPerKey < 1 || maxWritesPerKey > WRITES_PER_KEY_MAX) {
    const message = `--max-writes-per-key must be an integer from 1 to ${WRITES_PER_KEY_MAX}, not ${maxWritesPerKey}`;
    throw new BadInputError('bad-option', message);
  }
  return keyDist === undefined ? { maxWritesPerKey } : { keyDist, maxWritesPerKey };
}
