/**
 * The files of the code cache. V8 runs cached code without verifying it, so a file is read only if no other
 * user can have written it, and if its checksum matches. The cache is optional: no failure here is an error.
 */
import {
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { crc32 } from 'node:zlib';

/** Each command and each kind of worker has a file of a few megabytes, for each installation. */
export const FILES_MAX = 24;
const CHECKSUM_BYTES = 4;
const WRITABLE_BY_OTHERS = 0o022;
const ROOT_UID = 0;

export function readCacheFile(file: string): Buffer | undefined {
  let descriptor: number | undefined;
  try {
    if (!isPrivate(statSync(path.dirname(file)))) return undefined;
    descriptor = openSync(file, 'r');
    if (!isPrivate(fstatSync(descriptor))) return undefined;
    const bytes = readFileSync(descriptor);
    const content = bytes.subarray(0, -CHECKSUM_BYTES);
    return bytes.readUInt32LE(content.length) === crc32(content) ? content : undefined;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** Replaces the file atomically. `serialize` is called only if the directory may be used. */
export function writeCacheFile(file: string, serialize: () => Buffer): void {
  const directory = path.dirname(file);
  try {
    if (!mayCreate(directory)) return;
    // The directories above hold other caches too, and keep the default permissions.
    mkdirSync(path.dirname(directory), { recursive: true });
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    if (!isPrivate(statSync(directory))) return;
    removeOldestFiles(directory);
    const content = serialize();
    const checksum = Buffer.alloc(CHECKSUM_BYTES);
    checksum.writeUInt32LE(crc32(content));
    replaceFile(file, Buffer.concat([content, checksum]));
  } catch {
    // The next command compiles the code again.
  }
}

function isPrivate({ uid, mode }: Stats): boolean {
  return uid === process.geteuid?.() && (mode & WRITABLE_BY_OTHERS) === 0;
}

/** Under `sudo`, the home directory may be another user's, who could not write below a directory of root. */
function mayCreate(directory: string): boolean {
  if (!existsSync(directory)) return mayCreate(path.dirname(directory));
  return [process.geteuid?.(), ROOT_UID].includes(statSync(directory).uid);
}

function replaceFile(file: string, bytes: Buffer): void {
  const temporary = `${file}.${process.pid}`;
  try {
    writeFileSync(temporary, bytes, { mode: 0o600, flag: 'wx' });
    renameSync(temporary, file);
  } finally {
    rmSync(temporary, { force: true });
  }
}

/** Leaves room for one more file. A file that a killed process left behind ages like any other. */
function removeOldestFiles(directory: string): void {
  const newestFirst = readdirSync(directory)
    .filter((name) => /\.v8(\.\d+)?$/.test(name))
    .map((name) => path.join(directory, name))
    .map((file) => ({ file, writtenMs: statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .sort((a, b) => b.writtenMs - a.writtenMs);
  for (const { file } of newestFirst.slice(FILES_MAX - 1)) rmSync(file, { force: true });
}
