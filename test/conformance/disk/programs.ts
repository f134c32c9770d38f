/** Programs of file calls. A call is `[CALL, FILE, OFFSET, LENGTH, FILL]` or `[CALL, FILE, NEW_NAME]`. */
import { KeyedRandom } from '../../../src/core/random.ts';

const NAMES = ['a', 'b', 'c'];
const OFFSETS = [0, 0, 100, 500, 512, 1024, 4000, 4096, 5000, 8192, 12_000];
const LENGTHS = [1, 30, 30, 512, 700, 4096, 5000];
const WRITES = ['write', 'write', 'append', 'append', 'append', 'rewrite', 'write-dsync', 'write-sync'];
const OTHERS = [
  'truncate',
  'rename',
  'rename',
  'link',
  'unlink',
  'fsync',
  'fdatasync',
  'fdatasync',
  'sync-names',
];

/** The calls that `node:fs` has. */
export const PORTABLE_CALLS = [...WRITES, ...OTHERS];
export const LINUX_CALLS = [...PORTABLE_CALLS, 'write-rwf', 'allocate', 'reserve', 'zero'];

/** The `setUp` calls must be durable before the others. No two writes have the same fill. */
export function programOf(seed, kinds) {
  const random = new KeyedRandom(seed, 'file calls').at(0);
  const files = new Map();
  let fill = 0;
  const callOf = (kind) => {
    const name = random.pick(NAMES);
    const other = random.pick(NAMES.filter((each) => each !== name));
    const [offset, length] = [random.pick(OFFSETS), random.pick(LENGTHS)];
    const file = files.get(name) ?? { size: 0 };
    if (kind === 'sync-names') return [['fsync', '.']];
    if (['rename', 'link', 'unlink'].includes(kind)) {
      if (!files.has(name) || files.get(other) === file || (kind === 'link' && files.has(other))) return [];
      if (kind !== 'unlink') files.set(other, file);
      if (kind !== 'link') files.delete(name);
      return [kind === 'unlink' ? [kind, name] : [kind, name, other]];
    }
    files.set(name, file);
    if (kind.endsWith('sync') && !kind.startsWith('write')) return [[kind, name]];
    if (kind === 'truncate' || kind === 'rewrite') file.size = kind === 'truncate' ? offset : 0;
    if (kind === 'truncate') return [[kind, name, offset]];
    const start = kind === 'append' || kind === 'rewrite' ? file.size : offset;
    if (kind !== 'reserve') file.size = Math.max(file.size, start + length);
    return [[kind === 'append' ? 'write' : kind, name, start, length, ++fill]];
  };
  const calls = (count, from) => Array.from({ length: count }, () => callOf(random.pick(from))).flat();
  const setUp = calls(random.int(5), [
    'append',
    'append',
    'write',
    ...kinds.filter((kind) => kind === 'allocate'),
  ]);
  return { setUp, calls: calls(2 + random.int(9), kinds) };
}
