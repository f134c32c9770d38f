/** The root and the mounts of one container. As with Docker, the mounts are attached again at each start. */
import { BadInputError } from '../../../core/errors.ts';
import { Directory, type Entry, Symlink } from '../../directory.ts';
import { Inode } from '../../inode.ts';
import type { Machine } from '../../process.ts';
import { ROOT_ID } from '../credentials.ts';
import { attempt, Errno, fail } from '../errno.ts';
import type { FileTree } from '../fs/file-tree.ts';
import type { Mount } from '../fs/mounts.ts';
import { type Location, resolve } from '../fs/resolve.ts';
import type { MountSources, Source } from './mount-sources.ts';
import type { ContainerMount, ContainerSpec } from './spec.ts';

/** The root and the files in memory have lower numbers. */
const FIRST_DEVICE_NUMBER = 100;

export class ContainerFiles {
  readonly spec: ContainerSpec;
  readonly root: Source;
  /** Of the mounts that outlast a restart. */
  readonly lasting = new Map<ContainerMount, Source>();
  readonly #machine: Machine;
  readonly #tree: FileTree;
  readonly #sources: MountSources;
  readonly #table = new Map<string, Mount>();

  constructor(machine: Machine, spec: ContainerSpec, tree: FileTree, sources: MountSources) {
    this.spec = spec;
    this.root = sources.root(spec.image);
    this.#machine = machine;
    this.#tree = tree;
    this.#sources = sources;
    tree.addContainer(machine, this.#table);
    this.#attachRoot();
    tree.place(this.root.top() as Directory, '.dockerenv', sources.owned(new Inode(), 0o755));
    tree.place(this.makeDirectory('/etc'), 'mtab', sources.owned(new Symlink('/proc/mounts'), 0o777));
    for (const mount of spec.mounts)
      if (mount.type !== 'tmpfs') this.lasting.set(mount, this.#sourceOf(mount));
    this.mount({});
  }

  #sourceOf(mount: ContainerMount): Source {
    const sources = this.#sources;
    if (mount.type === 'bind') return sources.bind(mount.source);
    if (mount.type === 'file') return sources.file(mount.content, mount);
    if (mount.type === 'sink') return sources.sink(mount.sink);
    const { image } = this.spec;
    const found = attempt(() => this.locate(mount.target).path);
    const path = found instanceof Errno ? mount.target : found;
    if (mount.type === 'tmpfs') {
      // As with runc, the default is the mode of the directory that the tmpfs covers.
      const { mode = image.entry(path)?.mode ?? 0o1777, uid = ROOT_ID, gid = ROOT_ID } = mount;
      const top = new Directory();
      Object.assign(this.#tree.attributes(top), { mode, uid, gid });
      return sources.inMemory(top);
    }
    const source = sources.volume(mount.name, mount.owner);
    if (mount.copiesImage) sources.fill(source, image, path);
    return source;
  }

  /** `generated` has the text of each file that the engine provides, such as `/etc/hosts`. */
  mount(generated: Readonly<Record<string, string>>): void {
    const sources = this.#sources;
    const directory = (mode: number): Directory => sources.owned(new Directory(), mode);
    this.#attachRoot();
    this.#attach('/proc', sources.inMemory(directory(0o555), 'proc'));
    this.#attach('/sys', sources.inMemory(directory(0o555), 'sysfs'), true);
    this.#attach('/dev', sources.devices());
    this.#attach('/dev/shm', sources.inMemory(directory(0o1777)));
    for (const [path, text] of Object.entries(generated)) {
      const source = sources.file(new TextEncoder().encode(text), {
        mode: 0o644,
        uid: ROOT_ID,
        gid: ROOT_ID,
      });
      this.#attach(path, source, this.spec.isReadOnly, false);
    }
    const depthOf = ({ target }: ContainerMount): number => target.split('/').filter(Boolean).length;
    for (const each of [...this.spec.mounts].sort((a, b) => depthOf(a) - depthOf(b)))
      this.#attach(each.target, this.lasting.get(each) ?? this.#sourceOf(each), each.isReadOnly);
  }

  #attachRoot(): void {
    const { isReadOnly } = this.spec;
    this.#table.clear();
    this.#table.set('/', {
      ...this.root,
      path: '/',
      isReadOnly,
      deviceNumber: this.#tree.shared.deviceNumber,
    });
  }

  #attach(target: string, source: Source, isReadOnly = false, follow = true): void {
    const isDirectory = source.top() instanceof Directory;
    const point = attempt(() => {
      const found = this.#make(target, follow, () => (isDirectory ? new Directory() : new Inode()));
      if (found.path === '/') fail('EINVAL');
      return found.entry instanceof Directory === isDirectory ? found : fail('ENOTDIR');
    });
    if (point instanceof Errno) {
      const what = `a ${isDirectory ? 'directory' : 'file'} at ${target}`;
      throw new BadInputError('not-simulated', `${this.#machine.id} cannot mount ${what} (${point.code})`);
    }
    const { path } = point;
    for (const each of this.#table.keys()) if (each.startsWith(`${path}/`)) this.#table.delete(each);
    const deviceNumber = Math.max(FIRST_DEVICE_NUMBER, ...[...this.#table.values()].map(nextDeviceNumber));
    this.#table.set(path, { ...source, path, isReadOnly, deviceNumber });
  }

  /** The lookup ignores permissions. */
  locate(path: string, follow = true): Location {
    return resolve(this.#tree, this.#machine, path, follow);
  }

  /** Durably creates the directory and those above it, where they are missing. */
  makeDirectory(path: string): Directory {
    const { entry } = this.#make(path, true, () => new Directory());
    return entry instanceof Directory ? entry : fail('ENOTDIR');
  }

  #make(path: string, follow: boolean, create: () => Entry): Location {
    const above = path.replace(/\/*[^/]*\/*$/, '');
    if (above !== '') this.makeDirectory(above);
    const location = this.locate(path.replace(/(?<=[^/])\/+$/, ''), follow);
    if (location.entry !== undefined) return location;
    const entry = this.#tree.place(location.directory, location.name, this.#sources.owned(create(), 0o755));
    return { ...location, entry };
  }
}

function nextDeviceNumber({ deviceNumber }: Mount): number {
  return deviceNumber + 1;
}
