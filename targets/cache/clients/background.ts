/**
 * Requests for other keys than the workload's, for `backgroundKeys`. A workload has a handful of active keys,
 * which neither fill a tier nor return after an eviction.
 */
import { assert, type Env } from '../../../src/index.ts';
import { type CacheClient, changeOf, getOf } from '../client.ts';
import type { Message } from '../messages.ts';
import { F, KEY_BYTES_MAX, STATUS } from '../requests.ts';
import { settingsOf } from '../settings.ts';

/** Their FNV-1a hashes are equal, so each key has a twin that only its bytes distinguish. */
const PREFIXES = ['declinate', 'macallums'] as const;
const WRITE_RATIO = 0.3;
/** A few keys are as long as is allowed, or a byte longer. */
const LONG_RATIO = 0.02;
const LONG_BYTES = [KEY_BYTES_MAX, KEY_BYTES_MAX + 1] as const;
const VALUE_BYTES = [0, 20, 100, 300, 700] as const;

/** A key always gets the same value, so any client can check what it reads. */
export function sendBackground(env: Env<Message>, client: CacheClient, done: () => void): void {
  const { random } = env;
  const { backgroundKeys, writes } = settingsOf(env);
  // Skewed, so that the eviction policies have frequencies to compare.
  const index = Math.floor(backgroundKeys * random.unit() * random.unit());
  const name = `${PREFIXES[index % 2]}-${index >> 1}`;
  const key = random.chance(LONG_RATIO) ? name.padEnd(random.pick(LONG_BYTES)) : name;
  const value = Buffer.alloc(VALUE_BYTES[index % VALUE_BYTES.length]!, name);
  const isWrite = random.chance(WRITE_RATIO);
  client.send(isWrite ? changeOf(key, { f: F.put, value }, writes === 'behind') : getOf(key), (outcome) => {
    if (typeof outcome !== 'string') {
      assert(
        outcome.value === null || value.equals(outcome.value),
        'a read returns the value of its own key',
      );
      assert(
        (outcome.status === STATUS.tooLarge) === (isWrite && key.length > KEY_BYTES_MAX),
        'a write is too large if and only if it exceeds a limit',
      );
    }
    done();
  });
}
