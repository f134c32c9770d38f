/**
 * Typed records of the system resources that a run creates, and how to remove each kind after a crash.
 *
 * Records are stored in `running.json`, which may come from anywhere, so a record never holds a command or a
 * path. Its fields are names that only faultline generates, each checked against a pattern, and the command
 * is built here. To add a kind, add a member to `Resource` and a row to `KINDS`.
 *
 * This module also runs on nodes, where no npm package is installed, so it does not use the schema library.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { tableOf } from '../network/placements.ts';
import { compiledPath } from '../paths.ts';
import { isAlive, killIfAlive, type ProcessRef, refOf } from '../proc.ts';
import { hasProc, pidsWithVariable } from '../ps.ts';

export type Resource =
  | { readonly kind: 'netns'; readonly name: string }
  /** Containers, networks and volumes that carry the label of one run, including a Compose project. */
  | { readonly kind: 'docker-run'; readonly run: string }
  /** The namespace of one run, in the cluster of a context in the user's kubeconfig. */
  | { readonly kind: 'kubernetes-namespace'; readonly context: string; readonly run: string }
  /** Processes that inherited `MARKER_VARIABLE` with this value, wherever they were re-parented. */
  | { readonly kind: 'marked-processes'; readonly marker: string }
  /** An iptables chain and the rules that jump to it. */
  | { readonly kind: 'firewall-chain'; readonly chain: string }
  | { readonly kind: 'qdisc'; readonly device: string; readonly handle: string };

/** Who creates a resource: the control process on its machine, or an agent on a node. */
export type Scope = 'control' | 'node';

export const MARKER_VARIABLE = 'FAULTLINE_RUN_MARKER';

interface Kind<R extends Resource> {
  readonly scope: Scope | 'both';
  readonly fields: Readonly<Record<Exclude<keyof R, 'kind'>, RegExp>>;
  /** Idempotent. Returns one line for each action that removed something. */
  remove(resource: R): string[];
}

const TIMEOUT_MS = 20_000;
/** A killed process that is stuck in the kernel may never exit. */
const EXIT_WAIT_MS = 3000;
const EXIT_POLL_MS = 5;
const IPTABLES = ['iptables', '-w', '10'] as const;
const DOCKER_REMOVAL_PATH = compiledPath(
  fileURLToPath(new URL('../../docker/removal-process.ts', import.meta.url)),
);
const NAMESPACE_REMOVAL_PATH = compiledPath(
  fileURLToPath(new URL('../../kubernetes/removal-process.ts', import.meta.url)),
);

const KINDS: { readonly [K in Resource['kind']]: Kind<Extract<Resource, { kind: K }>> } = {
  netns: {
    scope: 'control',
    fields: { name: /^faultline-[0-9a-f]{8}(-\w[\w.-]{0,63})?$/ },
    remove: ({ name }) => run(['ip', 'netns', 'del', name]),
  },
  'docker-run': {
    scope: 'control',
    fields: { run: /^[0-9a-f]{8}$/ },
    remove: (resource) => run([process.execPath, DOCKER_REMOVAL_PATH, resource.run]),
  },
  'kubernetes-namespace': {
    scope: 'control',
    // The user chooses the context's name. It only selects an entry of the healing user's own kubeconfig.
    fields: { context: /^\P{Cc}+$/u, run: /^[0-9a-f]{8}$/ },
    remove: ({ context, run: id }) =>
      run([process.execPath, NAMESPACE_REMOVAL_PATH, id, context]).map(
        () => `removed the namespace faultline-${id} in the context "${context}"`,
      ),
  },
  'marked-processes': {
    scope: 'both',
    fields: { marker: /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/ },
    remove: ({ marker }) => killMarked(marker),
  },
  'firewall-chain': {
    scope: 'node',
    fields: { chain: /^FAULTLINE-\d{1,5}(-[a-z]{3,5}-(in|out))?$/ },
    remove: ({ chain }) => removeChain(chain),
  },
  qdisc: {
    scope: 'node',
    fields: { device: /^\w[\w.@-]{0,14}$/, handle: /^[0-9a-f]{1,4}$/ },
    remove: ({ device, handle }) =>
      run(['tc', 'qdisc', 'del', 'dev', device, 'root', 'handle', `${handle}:`]),
  },
};

/** The record, or null unless `value` is a well-formed record of a kind that belongs to `scope`. */
export function parseResource(value: unknown, scope: Scope): Resource | null {
  if (typeof value !== 'object' || value === null) return null;
  const { kind, ...given } = value as Readonly<Record<string, unknown>>;
  if (typeof kind !== 'string' || !Object.hasOwn(KINDS, kind)) return null;
  const definition = KINDS[kind as Resource['kind']];
  const fields = Object.entries(definition.fields);
  const isValid =
    [scope, 'both'].includes(definition.scope) &&
    Object.keys(given).length === fields.length &&
    fields.every(([name, pattern]) => typeof given[name] === 'string' && pattern.test(given[name]));
  return isValid ? (value as Resource) : null;
}

/**
 * Format version 1 stored commands instead of records. Returns the record that a command of that version
 * stands for, or null if faultline never wrote such a command. The command itself is not run.
 */
export function resourceOfCommand(argv: unknown, scope: Scope): Resource | null {
  if (!Array.isArray(argv) || argv.some((token) => typeof token !== 'string')) return null;
  const text = argv.join('\n');
  for (const [kind, shape] of COMMAND_SHAPES) {
    const fields = shape.exec(text)?.groups;
    if (fields !== undefined) return parseResource({ kind, ...fields }, scope);
  }
  return null;
}

const JUMP = '-D INPUT -p tcp (?:--dport \\d+|-m multiport --ports [\\d,]+) -j';

/** A space separates tokens. */
const COMMAND_SHAPES = (
  [
    ['netns', 'ip netns del (?<name>.+)'],
    ['docker-run', '/.+ /.+/src/deployments/docker/removal-process\\.js (?<run>.+)'],
    ['firewall-chain', `iptables -w 10 (?:-F|-X|${JUMP}) (?<chain>.+)`],
    ['qdisc', 'tc qdisc del dev (?<device>.+) root handle (?<handle>.+):'],
  ] as const
).map(([kind, shape]) => [kind, new RegExp(`^${shape.replaceAll(' ', '\\n')}$`)] as const);

/**
 * Removes the resources in reverse order of creation. Returns one line for each action that had an effect.
 */
export function removeResources(resources: readonly Resource[]): string[] {
  const distinct = new Map(resources.map((resource) => [JSON.stringify(resource), resource]));
  return [...distinct.values()]
    .reverse()
    .flatMap((resource) => (KINDS[resource.kind] as Kind<Resource>).remove(resource));
}

/** A command fails when there is nothing to remove, so only success is reported. */
function run(argv: readonly [string, ...string[]]): string[] {
  const [program, ...args] = argv;
  const { status } = spawnSync(program, args, { stdio: 'ignore', timeout: TIMEOUT_MS });
  return status === 0 ? [`ran "${argv.join(' ')}"`] : [];
}

function removeChain(chain: string): string[] {
  const table = tableOf(chain);
  const iptables = [...IPTABLES, ...(table === 'filter' ? [] : ['-t', table])] as const;
  const [program, ...flags] = iptables;
  const listing = spawnSync(program, [...flags, '-S'], { encoding: 'utf8', timeout: TIMEOUT_MS });
  const jumps = (listing.stdout ?? '').split('\n').filter((rule) => rule.endsWith(` -j ${chain}`));
  return [
    ...jumps.flatMap((rule) => run([...iptables, '-D', ...rule.split(' ').slice(1)])),
    ...run([...iptables, '-F', chain]),
    ...run([...iptables, '-X', chain]),
  ];
}

/** Repeats until a scan finds nothing new, because a process may fork between the scan and the signal. */
function killMarked(marker: string): string[] {
  const killed = new Map<number, ProcessRef>();
  for (;;) {
    const hit = markedPids(marker)
      .flatMap((pid) => (killed.has(pid) ? [] : (refOf(pid) ?? [])))
      .filter((ref) => killIfAlive(ref));
    if (hit.length === 0) break;
    for (const ref of hit) killed.set(ref.pid, ref);
  }
  waitForExits([...killed.values()]);
  return [...killed.keys()].map((pid) => `killed process ${pid}`);
}

/** Until it has exited, a killed process keeps its ports and files. */
function waitForExits(refs: readonly ProcessRef[]): void {
  const deadlineMs = performance.now() + EXIT_WAIT_MS;
  while (refs.some((ref) => isAlive(ref)) && performance.now() < deadlineMs)
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, EXIT_POLL_MS);
}

/** The live processes whose environment holds the marker. */
export function markedPids(marker: string, variable: string = MARKER_VARIABLE): number[] {
  const entry = `${variable}=${marker}`;
  if (!hasProc()) return pidsWithVariable(entry);
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && environmentOf(name).includes(entry))
    .map(Number);
}

function environmentOf(pid: string): string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0');
  } catch {
    // The process has exited, or belongs to another user.
    return [];
  }
}
