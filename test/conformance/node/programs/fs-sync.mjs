/** The synchronous functions of `node:fs`: results, system errors and invalid arguments. */
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { pathToFileURL } from 'node:url';
import { show } from './fs/show.mjs';

const { O_CREAT, O_DIRECTORY, O_NOFOLLOW, O_RDWR, COPYFILE_EXCL, X_OK } = fs.constants;
const text = (path) => fs.readFileSync(path, 'utf8');
const tree = (path) => fs.readdirSync(path, { recursive: true }).sort();
const kinds = (stats) =>
  ['isFile', 'isDirectory', 'isSymbolicLink', 'isCharacterDevice'].filter((is) => stats[is]());

await show({
  write: () => [fs.writeFileSync('f', 'héllo'), fs.appendFileSync('f', '21', 'hex'), text('f')],
  bytes: () => [fs.writeFileSync('b', new Uint16Array([1, 2])), fs.readFileSync('b')],
  pathForms: () => [
    text(Buffer.from('f')),
    text(pathToFileURL('f')),
    fs.readFileSync('f', { encoding: 'base64' }),
  ],
  mkdir: () => [fs.mkdirSync('d'), fs.mkdirSync(`${process.cwd()}/d/e/g`, { recursive: true })],
  mkdirAgain: () => fs.mkdirSync('d/e', { recursive: true }),
  links: () => [fs.symlinkSync('d/e', 'l'), fs.linkSync('f', 'd/hard'), fs.readlinkSync('l', 'buffer')],
  realpath: () => [fs.realpathSync('l/g'), fs.realpathSync('l/..'), fs.realpathSync.native('l/..')],
  readdir: () => [fs.readdirSync('.'), fs.readdirSync('d', 'buffer'), tree('d')],
  dirents: () =>
    fs.readdirSync('.', { withFileTypes: true }).map((e) => [e.name, kinds(e), e instanceof fs.Dirent]),
  stat() {
    const stats = fs.statSync('f');
    const isRecent = Math.abs(stats.mtime - Date.now()) < 60_000;
    return [stats instanceof fs.Stats, stats.mtime instanceof Date, isRecent, stats.size, stats.nlink];
  },
  identity: () => [
    fs.statSync('f').ino === fs.statSync('d/hard').ino,
    fs.statSync('f').uid === process.getuid(),
  ],
  kinds: () => [fs.lstatSync('l'), fs.statSync('l'), fs.statSync('/dev/null')].map(kinds),
  times() {
    fs.utimesSync('f', new Date(1500), '2.25');
    const [stats, big] = [fs.statSync('f'), fs.statSync('f', { bigint: true })];
    return [stats.atimeMs, stats.mtime, big.mtimeMs, big.mtimeNs, big.size, big.isFile()];
  },
  modes: () => [fs.chmodSync('b', '751'), fs.statSync('b').mode, fs.accessSync('b', X_OK)],
  missing: () => [fs.statSync('x', { throwIfNoEntry: false }), fs.existsSync('x'), fs.existsSync({})],
  descriptors() {
    const fd = fs.openSync('p', O_CREAT | O_RDWR, 0o600);
    const buffer = Buffer.alloc(4, '-');
    const results = [
      fs.writeSync(fd, 'abc'),
      fs.writeSync(fd, 'Z', 6),
      fs.writeSync(fd, Buffer.from('def'), 1),
    ];
    results.push(fs.writevSync(fd, [Buffer.from('1'), Buffer.from('2')], 0), fs.fstatSync(fd).mode);
    results.push(fs.readSync(fd, buffer, { offset: 1, position: 2 }), String(buffer), text(fd));
    results.push(fs.readvSync(fd, [buffer, Buffer.alloc(9)], 1), fs.readSync(fd, buffer, 0, 2, 1n));
    fs.ftruncateSync(fd, 2);
    fs.fsyncSync(fd);
    fs.fdatasyncSync(fd);
    fs.unlinkSync('p');
    return [...results, fs.fstatSync(fd).nlink, fs.fstatSync(fd).size, fs.closeSync(fd)];
  },
  opendir() {
    const dir = fs.opendirSync('d/e');
    return [dir.path, dir.readSync().name, dir.readSync(), dir.closeSync()];
  },
  copy: () => [
    fs.copyFileSync('b', 'c'),
    fs.statSync('c').mode,
    fs.cpSync('d', 'n/d', { recursive: true }),
    tree('n'),
  ],
  temporary() {
    const directory = fs.mkdtempSync(`${tmpdir()}/conformance-`);
    return [/conformance-\w{6}$/.test(directory), fs.statSync(directory).mode, fs.rmdirSync(directory)];
  },
  remove: () => [fs.rmSync('n', { recursive: true }), fs.rmSync('n', { force: true }), fs.existsSync('n')],
  installed: () => text(new URL('./fs/show.mjs', import.meta.url)).length,
  standardOutput: () => fs.writeSync(1, 'written to descriptor 1\n'),

  openMissing: () => fs.openSync('x'),
  openExclusive: () => fs.writeFileSync('f', '', { flag: 'wx' }),
  openNoFollow: () => fs.openSync('l', O_NOFOLLOW),
  openNotDirectory: () => fs.openSync('f', O_DIRECTORY),
  writeDirectory: () => fs.writeFileSync('d', ''),
  readDirectory: () => fs.readFileSync('d'),
  writeReadOnly: () => fs.writeSync(fs.openSync('f', 'r'), 'x'),
  closeUnknown: () => fs.closeSync(9999),
  throughFile: () => fs.statSync('f/x'),
  longName: () => fs.lstatSync('x'.repeat(256)),
  emptyName: () => fs.readFileSync(''),
  loop: () => [fs.symlinkSync('loop', 'loop'), fs.statSync('loop')],
  mkdirExisting: () => fs.mkdirSync('d'),
  mkdirOverFile: () => fs.mkdirSync('f', { recursive: true }),
  rmdirFull: () => fs.rmdirSync('d'),
  renameMissing: () => fs.renameSync('x', 'y'),
  renameIntoItself: () => fs.renameSync('d', 'd/e/d'),
  unlinkMissing: () => fs.unlinkSync('x'),
  linkExisting: () => fs.linkSync('f', 'b'),
  symlinkExisting: () => fs.symlinkSync('target', 'b'),
  readlinkFile: () => fs.readlinkSync('f'),
  readdirFile: () => fs.readdirSync('f'),
  realpathMissing: () => fs.realpathSync('d/x/y'),
  nativeRealpathMissing: () => fs.realpathSync.native('d/x/y'),
  accessMissing: () => fs.accessSync('x'),
  accessExecute: () => fs.accessSync('f', X_OK),
  utimesMissing: () => fs.utimesSync('x', 0, 0),
  truncateMissing: () => fs.truncateSync('x'),
  copyMissing: () => fs.copyFileSync('x', 'y'),
  copyExclusive: () => fs.copyFileSync('f', 'b', COPYFILE_EXCL),
  rmDirectory: () => fs.rmSync('d'),
  rmMissing: () => fs.rmSync('x'),
  cpDirectory: () => fs.cpSync('d', 'x'),

  badPath: () => fs.readFileSync(undefined),
  nullByte: () => fs.statSync('a\0b'),
  badData: () => fs.writeFileSync('f', 5),
  badFlags: () => fs.openSync('f', 'rw'),
  badEncoding: () => fs.readFileSync('f', 'utf-9'),
  badDescriptor: () => fs.fsyncSync(-1),
  badLength: () => fs.writeSync(1, Buffer.alloc(1), 0, 2),
  badMode: () => fs.chmodSync('f', 'rw'),
  untouched: () => text('f'),
});
