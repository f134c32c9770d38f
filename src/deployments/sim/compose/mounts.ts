/** The mounts of a project's containers, and the node whose disk holds each volume. */
import { existsSync, readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { BadInputError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { ContainerMount } from '../../../sim/kernel/containers/spec.ts';
import { isWithin, realPath } from '../../compose/isolation/private-mounts.ts';
import {
  type ComposeFileUse,
  type ComposeMount,
  type Replica,
  unescaped,
  unsupported,
} from '../../compose/model.ts';
import type { Stack } from '../../compose/stack.ts';
import type { ServicePlan } from './service-plan.ts';

const FILE_MODE = 0o444;

type Volume = Extract<ContainerMount, { type: 'volume' }>;
/** A mount that belongs to no world yet. */
export type PlannedMount = Exclude<ContainerMount, Volume> | Omit<Volume, 'owner'>;

export interface MountSources {
  readonly stack: Stack;
  /** The real paths in bind mounts whose content no container sees. */
  readonly empty: readonly string[];
}

/** Throws `BadInputError`. */
export function mountsOf(
  { id }: Replica,
  { service, image }: ServicePlan,
  sources: MountSources,
): PlannedMount[] {
  const anonymous = (target: string, copiesImage = true): PlannedMount => ({
    ...{ type: 'volume', name: `${id}:${target}`, target },
    ...{ isReadOnly: false, copiesImage },
  });
  const given = [
    ...(service.volumes ?? []).flatMap((mount) => mountOf(mount, anonymous, sources)),
    ...(service.tmpfs ?? []).map(parseTmpfs),
    ...(service.secrets ?? []).map((use) => fileOf(use, 'secrets', sources.stack)),
    ...(service.configs ?? []).map((use) => fileOf(use, 'configs', sources.stack)),
  ];
  const declared = Object.keys(image.config.Volumes ?? {}).map((each) => posix.resolve('/', each));
  const unmounted = declared.filter((path) => !given.some(({ target }) => target === path));
  return [...given, ...unmounted.map((path) => anonymous(path))];
}

/** By volume, the only node that mounts it. A job may mount it too, as on an engine. */
export function ownersOf(nodes: ReadonlyMap<NodeId, readonly PlannedMount[]>): Map<string, NodeId> {
  const users = new Map<string, Set<NodeId>>();
  for (const [node, mounts] of nodes)
    for (const mount of mounts)
      if (mount.type === 'volume') users.set(mount.name, (users.get(mount.name) ?? new Set()).add(node));
  return new Map([...users].flatMap(([name, [only, other]]) => (other === undefined ? [[name, only!]] : [])));
}

/** Resolves the entries of the option `empty`. Throws `BadInputError` for one that is in no bind mount. */
export function emptiedPaths(given: readonly string[], { directory, model }: Stack): string[] {
  const binds = Object.values(model.services ?? {})
    .flatMap(({ volumes = [] }) => volumes)
    .flatMap(({ type, source }) => (type === 'bind' ? realPath(unescaped(source!)) : []));
  return given.map((each) => {
    const path = realPath(resolve(directory, each));
    if (binds.some((source) => isWithin(path, source))) return path;
    throw new BadInputError('bad-option', `"empty" names ${each}, which is in no bind mount`);
  });
}

function mountOf(
  mount: ComposeMount,
  anonymous: (target: string, copiesImage: boolean) => PlannedMount,
  { empty }: MountSources,
): PlannedMount[] {
  const [target, isReadOnly] = [absolute(mount.target), mount.read_only === true];
  if (mount.type === 'tmpfs') return [{ type: 'tmpfs', target, isReadOnly, mode: Object(mount.tmpfs).mode }];
  const copiesImage = Object(mount.volume).nocopy !== true;
  if (mount.source === undefined) return [anonymous(target, copiesImage)];
  if (mount.type !== 'bind') return [{ type: 'volume', name: mount.source, target, isReadOnly, copiesImage }];
  const source = realPath(unescaped(mount.source));
  const standIn = (name: string, at: string): PlannedMount => ({
    ...{ type: 'volume', name, target: at },
    ...{ isReadOnly, copiesImage: false },
  });
  // The stand-ins are numbered, because a real path must not reach the run.
  const covering = empty.findIndex((path) => isWithin(source, path));
  if (covering !== -1) return [standIn(`empty:${covering}${source.slice(empty[covering]!.length)}`, target)];
  const parts = empty.flatMap((path, i) =>
    isWithin(path, source) ? standIn(`empty:${i}`, target + path.slice(source.length)) : [],
  );
  return [{ type: 'bind', source, target, isReadOnly }, ...parts];
}

function fileOf(use: ComposeFileUse, kind: 'secrets' | 'configs', stack: Stack): PlannedMount {
  const { file, environment: variable, content } = stack.model[kind]![use.source]!;
  const target = posix.resolve(
    kind === 'secrets' ? '/run/secrets' : '/',
    unescaped(use.target ?? use.source),
  );
  const what = `"${use.source}" in "${kind}"`;
  if (file !== undefined) {
    if (!existsSync(unescaped(file))) throw unsupported(`${what} names ${file}, which does not exist`);
    return { type: 'bind', source: realPath(unescaped(file)), target, isReadOnly: true };
  }
  const text = content === undefined ? variableOf(variable!, stack) : unescaped(content);
  if (text === undefined) throw unsupported(`${what} names the variable ${variable}, which is not set`);
  const { uid = 0, gid = 0, mode = FILE_MODE } = use;
  return {
    ...{ type: 'file', target, isReadOnly: true, content: Buffer.from(text) },
    ...{
      uid: Number(uid),
      gid: Number(gid),
      mode: typeof mode === 'string' ? Number.parseInt(mode, 8) : mode,
    },
  };
}

/** Compose does not print the value, and looks it up as it does for interpolation. */
function variableOf(name: string, { environment, directory }: Stack): string | undefined {
  const file = resolve(directory, '.env');
  const inFile = (): string | undefined =>
    existsSync(file) ? (parseEnv(readFileSync(file, 'utf8')) as Record<string, string>)[name] : undefined;
  return environment[name] ?? process.env[name] ?? inFile();
}

/** Parses an entry such as `/data:uid=999,mode=0700`. As in `mount`, the last of two options wins. */
function parseTmpfs(entry: string): PlannedMount {
  const [path, list = ''] = entry.split(':');
  const options = list.split(',');
  const numeric = (name: string, prefix = ''): number | undefined => {
    const text = options.findLast((each) => each.startsWith(`${name}=`))?.slice(name.length + 1);
    if (text === undefined) return undefined;
    const value = Number(prefix + text);
    if (/^\d+$/.test(text) && Number.isInteger(value)) return value;
    throw unsupported(`the tmpfs "${entry}" has an invalid ${name}`);
  };
  return {
    type: 'tmpfs',
    target: absolute(path),
    isReadOnly: options.lastIndexOf('ro') > options.lastIndexOf('rw'),
    mode: numeric('mode', '0o'),
    uid: numeric('uid'),
    gid: numeric('gid'),
  };
}

function absolute(target: unknown): string {
  return posix.resolve('/', unescaped(String(target)));
}
