/**
 * What all system calls of one program have in common: the check that it is alive, error reporting, crash
 * points, timestamps and the trace.
 */
import type { FileStep } from '../../../core/cluster.ts';
import type { Random } from '../../../core/random.ts';
import { Directory, type Entry } from '../../../sim/directory.ts';
import type { Slot } from '../../../sim/storage.ts';
import type { NodeHost } from '../host.ts';
import { Errno, fail, systemError } from './errors.ts';
import { type Attributes, dataDirectory, FileTree, type Volume } from './file-tree.ts';
import { type Found, type Location, resolve } from './resolve.ts';

const UMASK = 0o022;

/** Unwinds a synchronous call of a program that has ended. No result would be true. */
export class ProgramEndedError extends Error {
  constructor() {
    super('the simulated process has ended');
  }
}

/** The system call's name and path arguments, for its error. */
export type Call = readonly [syscall: string, path?: string, dest?: string];

export type AttributeChange = Partial<Pick<Attributes, 'mode' | 'uid' | 'gid' | 'atimeMs' | 'mtimeMs'>>;

export class Kernel {
  readonly host: NodeHost;
  readonly tree: FileTree;
  readonly #dataPrefix: string;

  constructor(host: NodeHost) {
    this.host = host;
    this.tree = FileTree.of(host.world);
    this.#dataPrefix = `${dataDirectory(host.process.machine.id)}/`;
    for (const path of [this.process.argv[1], host.cwd()]) if (path !== undefined) this.tree.expose(path);
  }

  get process(): NodeJS.Process {
    return this.host.builtin<NodeJS.Process>('process');
  }

  get random(): Random {
    return this.host.process.machine.random;
  }

  /** A system call without an effect on the world. */
  query<T>(call: Call, body: () => T): T {
    if (!this.host.isAlive) throw new ProgramEndedError();
    try {
      return body();
    } catch (error) {
      throw error instanceof Errno ? systemError(error.code, ...call) : error;
    }
  }

  /** A system call with an effect. A pending kill may happen just before it. */
  change<T>(call: Call, body: () => T): T {
    this.host.live();
    const result = this.query(call, body);
    const { storage } = this.tree.shared;
    storage.namesSynced(storage.nameChangeCount);
    return result;
  }

  locate(path: string, follow: boolean): Location {
    if (path === '') fail('ENOENT');
    const location = resolve(this.tree, path.startsWith('/') ? path : `${this.host.cwd()}/${path}`, follow);
    const { entry, directory, name, isUnnamed } = location;
    // It may have got this name from `seedDataDirectory`, or got it back in a power failure.
    if (entry !== undefined && !isUnnamed) this.tree.attributes(entry).slot = { directory, name };
    return location;
  }

  /** For calls that create, rename or remove the last component: a trailing slash does not resolve it. */
  locateName(path: string): Location {
    const bare = path.replace(/(?<=[^/])\/+$/, '');
    return { ...this.locate(bare, false), hasTrailingSlash: bare !== path };
  }

  find(path: string, follow: boolean): Found {
    const location = this.locate(path, follow);
    return location.entry === undefined ? fail('ENOENT') : (location as Found);
  }

  /** Gives a new entry its name, mode and times. */
  create<T extends Entry>(location: Location, entry: T, mode: number): T {
    location.volume.storage.link(location, entry);
    const nowMs = this.host.wallMs();
    const times = { atimeMs: nowMs, mtimeMs: nowMs, ctimeMs: nowMs, birthtimeMs: nowMs };
    Object.assign(this.tree.attributes(entry), times, { mode: mode & 0o7777 & ~UMASK });
    this.nameChanged(location);
    return entry;
  }

  /** The name was created, replaced or removed. */
  nameChanged({ directory, name }: Slot): void {
    const nowMs = this.host.wallMs();
    Object.assign(this.tree.attributes(directory), { mtimeMs: nowMs, ctimeMs: nowMs });
    const entry = directory.entries.get(name);
    if (entry !== undefined) this.tree.attributes(entry).slot = { directory, name };
    this.tree.notify(directory, 'rename', name);
  }

  /** The content or the attributes changed. */
  entryChanged(entry: Entry, change: AttributeChange): void {
    const { slot } = Object.assign(this.tree.attributes(entry), change, { ctimeMs: this.host.wallMs() });
    if (slot?.directory.entries.get(slot.name) === entry)
      this.tree.notify(slot.directory, 'change', slot.name);
    this.tree.notify(entry, 'change', null);
  }

  /** The entry lost a name. */
  unlinked(entry: Entry): void {
    if (!(entry instanceof Directory)) this.tree.notify(entry, 'change', null);
    if (entry.links === 0) this.tree.notify(entry, 'rename', null);
  }

  /** If the power fails here, the operation does not happen. */
  crashPoint(step: FileStep, { volume, path }: { readonly volume: Volume; readonly path: string }): void {
    if (volume.machine === null || !volume.storage.failsBefore(step, this.label(path))) return;
    this.host.world.crash(volume.machine);
    if (!this.host.isAlive) throw new ProgramEndedError();
  }

  record(action: string, ...paths: string[]): void {
    this.host.record('file', `${action} ${paths.map((path) => this.label(path)).join(' to ')}`);
  }

  /** Paths in the program's own data directory are shown relative to it. */
  label(path: string): string {
    if (path.startsWith(this.#dataPrefix)) return path.slice(this.#dataPrefix.length);
    return `${path}/` === this.#dataPrefix ? '.' : path;
  }
}
