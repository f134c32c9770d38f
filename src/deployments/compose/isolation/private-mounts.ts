/** Replaces the host paths and volumes that services could write to. */
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { BadInputError } from '../../../core/errors.ts';
import { type ComposeModel, type ComposeMount, mapValues, unescaped, without } from '../model.ts';
import { isHarmlessDevice } from './host-access.ts';
import type { Sharing } from './sharing.ts';

/** The live state of the machine: a copy is useless, and read-only access still reaches its sockets. */
const RUNTIME_DIRECTORIES = ['/dev', '/run', '/var/run'];
const KERNEL_DIRECTORIES = ['/proc', '/sys'];

/** What to copy. All paths are those of the host, and each keeps its path below the root of the copy. */
export interface CopyPlan {
  /** None contains another. */
  readonly sources: readonly string[];
  /** Directories to create unless the copy has them, as the engine does for a missing bind source. */
  readonly missing: readonly string[];
  /** Files and directories whose content is left out. */
  readonly empty: readonly string[];
}

export interface PrivateMounts {
  readonly plan: CopyPlan;
  /** The model, given where the engine has the copy. */
  modelWith(copyRoot: string): ComposeModel;
}

export interface MountOptions {
  /** The project's directory. */
  readonly directory: string;
  readonly empty: readonly string[];
  readonly sharing: Sharing;
}

interface Bind {
  readonly service: string;
  readonly mount: ComposeMount;
  /** Without symbolic links. */
  readonly path: string;
}

export function privateMounts(given: ComposeModel, options: MountOptions): PrivateMounts {
  const { sharing } = options;
  const directory = realPath(options.directory);
  const model = withPrivateVolumes(given, sharing);
  const binds = Object.entries(model.services ?? {})
    .flatMap(([service, { volumes = [] }]) => volumes.map((mount) => ({ service, mount })))
    .filter(({ mount }) => mount.type === 'bind')
    .map((each) => ({ ...each, path: realPath(unescaped(each.mount.source!)) }))
    .filter((bind) => mayCopy(bind, directory, sharing));
  // The option Z relabels the files for one container, which locks all others out.
  const written = binds.filter(({ mount }) => mount.read_only !== true || mount.bind?.selinux === 'Z');
  const empty = options.empty.map((each) => realPath(resolve(directory, each)));
  // A reader must see what the run's own services write.
  const seesWrites = ({ path }: Bind) =>
    written.some(
      (other) => isWithin(path, other.path) || (isWithin(other.path, path) && isWithin(path, directory)),
    );
  const isCreated = ({ mount, path }: Bind) => isMissing(path) && mount.bind?.create_host_path !== false;
  const copied = binds.filter((bind) => seesWrites(bind) || isCreated(bind) || hasSocket(bind.path));
  const paths = [...new Set(copied.map(({ path }) => path))];
  const sources = paths.filter((path) => !paths.some((other) => other !== path && isWithin(path, other)));
  const stray = empty.findIndex((path) => !sources.some((source) => isWithin(path, source)));
  if (stray !== -1)
    throw new BadInputError(
      'bad-option',
      `"empty" names ${options.empty[stray]}, which is in no writable bind mount`,
    );
  for (const path of sources.filter((each) => !empty.includes(each)))
    sharing.note(
      isMissing(path) ? 'empty stand-ins replace' : 'private copies replace',
      shown(path, directory),
    );
  for (const path of empty) sharing.note('empty stand-ins replace', shown(path, directory));

  const pathOf = new Map(copied.map(({ mount, path }) => [mount, path]));
  return {
    plan: { sources, missing: copied.filter(isCreated).map(({ path }) => path), empty },
    modelWith: (copyRoot) => ({
      ...model,
      services: mapValues(model.services ?? {}, (service) => ({
        ...service,
        volumes: (service.volumes ?? []).map((mount) => {
          const path = pathOf.get(mount);
          if (path === undefined) return mount;
          const source = join(copyRoot, path).split('$').join('$$');
          return { ...mount, source, bind: { create_host_path: false } };
        }),
      })),
    }),
  };
}

/** False if the mount stays as it is: it is shared, harmless or rejected. */
function mayCopy({ service, mount, path }: Bind, directory: string, sharing: Sharing): boolean {
  const name = shown(unescaped(mount.source!), directory);
  const parents = sharing.given.filter(
    (each) => /^[./]/.test(each) && isWithin(path, realPath(resolve(directory, each))),
  );
  if (sharing.has(name, ...parents) || isHarmlessDevice(path)) return false;
  const danger = dangerOf(path, mount.read_only === true);
  if (danger !== undefined) sharing.reject(`service "${service}" mounts ${name}, which ${danger}`, name);
  return danger === undefined;
}

/** A read-only mount does not stop a service from using a socket or a device. */
export function dangerOf(path: string, isReadOnly: boolean): string | undefined {
  if (RUNTIME_DIRECTORIES.some((each) => isWithin(each, path))) return "has the machine's sockets or devices";
  if (isWithin(path, '/dev') && !isWithin(path, '/dev/shm')) return 'is a device';
  if (KERNEL_DIRECTORIES.some((each) => isWithin(path, each)))
    return isReadOnly ? undefined : 'controls the kernel';
  const stats = attempt(() => statSync(path));
  if (stats === undefined) return path.endsWith('.sock') ? 'is a socket' : undefined;
  if (stats.isFile() || stats.isDirectory()) return undefined;
  return stats.isSocket() ? 'is a socket' : stats.isFIFO() ? 'is a FIFO' : 'is a device';
}

/** A copy leaves sockets out, so it cuts a reader off from the server behind them. */
function hasSocket(path: string): boolean {
  return (
    attempt(() => readdirSync(path, { withFileTypes: true }))?.some((entry) => entry.isSocket()) ?? false
  );
}

/** A volume that is external, or backed by a device or a driver, has the user's data. */
function withPrivateVolumes(model: ComposeModel, sharing: Sharing): ComposeModel {
  const mounts = Object.values(model.services ?? {}).flatMap(({ volumes = [] }) => volumes);
  const volumes = mapValues(model.volumes ?? {}, (volume, key) => {
    const { name = key, external, driver = 'local', driver_opts: options = {} } = volume ?? {};
    const isPlain = options.device === undefined || options.type === 'tmpfs';
    if (!external && driver === 'local' && isPlain) return volume;
    const uses = mounts.filter(({ type, source }) => type === 'volume' && source === key);
    if (uses.length === 0) return null;
    if (sharing.has(key, name)) return volume;
    sharing.note('empty private volumes replace', key);
    return without(volume!, 'external', 'driver', 'driver_opts');
  });
  return { ...model, volumes };
}

export function isWithin(path: string, parent: string): boolean {
  return path === parent || path.startsWith(parent.endsWith('/') ? parent : `${parent}/`);
}

/** As the user would write it in the file. */
export function shown(path: string, directory: string): string {
  if (!isWithin(path, directory)) return path;
  return path === directory ? '.' : `./${relative(directory, path)}`;
}

/** Resolves the part of the path that exists. */
export function realPath(path: string): string {
  return attempt(() => realpathSync(path)) ?? join(realPath(dirname(path)), basename(path));
}

/** Not if it is only unreadable for us: the engine can read it. */
function isMissing(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) === undefined;
  } catch {
    return false;
  }
}

function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
