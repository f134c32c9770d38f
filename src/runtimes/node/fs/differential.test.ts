/** Random sequences of calls must have the same results on the simulated disk and on a real one. */
import realFs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scaled } from '../../../../test/tiers.ts';
import { KeyedRandom, type Random } from '../../../core/random.ts';
import { SimWorld } from '../../../sim/world.ts';
import { startProgram } from './testing/program.ts';

type Fs = typeof realFs;

/** One side of the comparison. Both draw the same arguments. */
interface Side {
  readonly fs: Fs;
  readonly random: Random;
  path(): string;
  /** One of the open descriptors; -1 if there is none. */
  fd(): number;
  readonly fds: number[];
}

const NAMES = ['a', 'a', 'b', 'b', 'c'];
const ENDINGS = ['', '', '', '', '', '', '', '', '/', '/.'];
const FLAGS = ['r', 'r+', 'w', 'w+', 'wx', 'a', 'a+', 'ax', 'as'];
/** None leads out of the test's directory. */
const LINK_TARGETS = ['a', 'b', 'c', 'a/b', 'b/c', 'missing/x'];

function summary(stats: realFs.Stats): unknown {
  return [stats.mode.toString(8), ...(stats.isDirectory() ? [] : [stats.size, stats.nlink])];
}

const text = ({ random }: Side) => 'abcdefgh'.slice(random.int(9));
const position = ({ random }: Side) => random.pick([null, null, 0, 3, 12]);

const CALLS: Readonly<Record<string, (side: Side) => unknown>> = {
  mkdir: (s) => s.fs.mkdirSync(s.path()),
  mkdirAll: (s) => s.fs.mkdirSync(s.path(), { recursive: true }),
  rmdir: (s) => s.fs.rmdirSync(s.path()),
  rm: (s) => s.fs.rmSync(s.path().replace(/\/\.?$/, ''), { recursive: s.random.chance(0.3) }),
  unlink: (s) => s.fs.unlinkSync(s.path()),
  // With a trailing slash, kernel versions disagree on which of two errors comes first.
  rename: (s) => s.fs.renameSync(s.path().replace(/\/$/, ''), s.path().replace(/\/$/, '')),
  link: (s) => s.fs.linkSync(s.path(), s.path()),
  symlink: (s) => s.fs.symlinkSync(s.random.pick(LINK_TARGETS), s.path()),
  readlink: (s) => s.fs.readlinkSync(s.path()),
  realpath: (s) => s.fs.realpathSync.native(s.path()),
  readdir: (s) => s.fs.readdirSync(s.path(), { withFileTypes: true }).map((e) => [e.name, e.isFile()]),
  stat: (s) => summary(s.fs.statSync(s.path())),
  lstat: (s) => summary(s.fs.lstatSync(s.path())),
  exists: (s) => s.fs.existsSync(s.path()),
  chmod: (s) => s.fs.chmodSync(s.path(), s.random.pick([0o700, 0o755])),
  readFile: (s) => s.fs.readFileSync(s.path(), 'latin1'),
  writeFile: (s) => s.fs.writeFileSync(s.path(), text(s)),
  appendFile: (s) => s.fs.appendFileSync(s.path(), text(s)),
  truncate: (s) => s.fs.truncateSync(s.path(), s.random.int(12)),
  open: (s) => s.fds.push(s.fs.openSync(s.path(), s.random.pick(FLAGS))),
  close: (s) => s.fs.closeSync(s.fds.pop() ?? -1),
  write: (s) => s.fs.writeSync(s.fd(), `x${text(s)}`, position(s)),
  read: (s) => {
    const buffer = Buffer.alloc(5);
    return [s.fs.readSync(s.fd(), buffer, 1, 4, position(s)), buffer.toString('hex')];
  },
  ftruncate: (s) => s.fs.ftruncateSync(s.fd(), s.random.int(12)),
  fstat: (s) => summary(s.fs.fstatSync(s.fd())),
};

function play(fs: Fs, root: string, seed: number): string[] {
  const keyed = new KeyedRandom(seed, 'calls');
  const fds: number[] = [];
  let paths: string[] = [];
  const side: Side = {
    fs,
    random: keyed,
    fds,
    fd: () => keyed.pick(fds) ?? -1,
    path: () => {
      const names = Array.from({ length: keyed.pick([1, 1, 1, 2, 2, 3]) }, () => keyed.pick(NAMES));
      paths.push(names.join('/') + keyed.pick(ENDINGS));
      return `${root}/${paths.at(-1)}`;
    },
  };
  const lines = Array.from({ length: 150 }, (_, i) => {
    const name = keyed.at(i).pick(Object.keys(CALLS));
    paths = [];
    const result = outcome(() => CALLS[name]!(side));
    return `${name} ${paths.join(' ')}: ${result}`.replaceAll(root, '');
  });
  for (const fd of fds) fs.closeSync(fd);
  return lines;
}

function outcome(call: () => unknown): string {
  try {
    return String(JSON.stringify(call()));
  } catch (error) {
    return String((error as { code?: string }).code ?? error);
  }
}

const isLinux = process.platform === 'linux';

it.skipIf(!isLinux)(
  isLinux ? 'behaves as Linux does' : 'NOT TESTED: behaves as Linux does (needs Linux)',
  () => {
    const real = realFs.realpathSync(realFs.mkdtempSync(join(tmpdir(), 'faultline-fs-')));
    const umask = process.umask(0o022);
    try {
      for (let seed = 0; seed < scaled(25, 600); seed++) {
        const root = join(real, String(seed));
        realFs.mkdirSync(root);
        const { fs } = startProgram(new SimWorld({ seed, nodes: ['n1'] }), 'n1');
        const [simulated, expected] = [play(fs, '/data/n1', seed), play(realFs, root, seed)];
        const end = expected.findIndex((line, i) => line !== simulated[i]) + 1;
        expect(simulated.slice(0, end || undefined), `seed ${seed}`).toEqual(
          expected.slice(0, end || undefined),
        );
      }
    } finally {
      process.umask(umask);
      realFs.rmSync(real, { recursive: true });
    }
  },
  120_000,
);
