/**
 * The kinds of targets, and what differs between them. The catalog determines the kind when it loads a
 * target; a target's own file does not declare it.
 */
import type { Capability } from '../core/cluster.ts';
import { SIMULATOR } from '../core/scenario.ts';
import type { MaelstromTarget } from './maelstrom-target.ts';
import type { LoadedComposeTarget, LoadedManifestsTarget, ServerTarget } from './server-target.ts';
import type { Target } from './target.ts';

interface Definitions {
  env: Target;
  server: ServerTarget;
  compose: LoadedComposeTarget;
  manifests: LoadedManifestsTarget;
  maelstrom: MaelstromTarget;
}

export type TargetKind = keyof Definitions;
export type ProjectKind = 'compose' | 'manifests';
export type ServerKind = 'server' | ProjectKind;

export type LoadedTarget<K extends TargetKind = TargetKind> = {
  [Each in K]: Definitions[Each] & { readonly kind: Each };
}[K];

/** A checker that runs on a user's system although its workload does not list it. */
export type FreeCheck = 'client-errors' | 'partial-outages';

/** What is omitted is the default of the deployment. */
export interface DefaultLoad {
  readonly threadsPerNode?: number;
  readonly rate?: number;
  /** Replaces `rate` in the simulator, where the time that a run takes is proportional to its load. */
  readonly simulatedRate?: number;
}

export interface Traits {
  readonly defaultDeployment: string;
  readonly defaultLoad: DefaultLoad;
  /** What messages call one of its nodes. */
  readonly noun: 'node' | 'service' | 'pod';
  /**
   * Its nodes and clients are not written against `Env`. The nodes take time to start and may fail to, and
   * the clients are ordinary code, which may throw or assert.
   */
  readonly isExternal: boolean;
  /** `--bug` can replace its program. */
  readonly takesBugs: boolean;
  readonly freeChecks: readonly FreeCheck[];
  /** Without faults, every request must get a response. */
  readonly mustRespond: boolean;
  /** Its workloads assume their own load and pace of faults, which a search must not replace. */
  readonly hasOwnPace: boolean;
  /** In the simulator its nodes are Node programs, whose loader records code coverage. */
  readonly hasCodeCoverage: boolean;
  /** The highest rate that a search samples. */
  readonly sampledRateMax: number;
  /** Faults about which it promises nothing: they are injected only if the user names the nemesis. */
  readonly optInFaults: readonly Capability[];
}

const ENV: Traits = {
  defaultDeployment: SIMULATOR,
  defaultLoad: {},
  noun: 'node',
  isExternal: false,
  takesBugs: true,
  freeChecks: ['client-errors'],
  mustRespond: true,
  hasOwnPace: false,
  hasCodeCoverage: false,
  sampledRateMax: Infinity,
  // It has no shutdown code, so a graceful stop is one more kill.
  optInFaults: ['process.stop'],
};

const SERVER: Traits = {
  defaultDeployment: 'local',
  // Servers are slower than programs on `Env`, and need less load to show anomalies.
  defaultLoad: { threadsPerNode: 5, rate: 1000, simulatedRate: 100 },
  noun: 'node',
  isExternal: true,
  takesBugs: false,
  freeChecks: ['client-errors', 'partial-outages'],
  mustRespond: true,
  hasOwnPace: false,
  hasCodeCoverage: true,
  // A Node program with its sockets and files costs many times more per operation than one on `Env`.
  sampledRateMax: 400,
  optInFaults: ['disk.corrupt'],
};

const TRAITS: Readonly<Record<TargetKind, Traits>> = {
  env: ENV,
  server: SERVER,
  compose: {
    ...SERVER,
    defaultDeployment: 'compose',
    defaultLoad: { simulatedRate: 100 },
    noun: 'service',
    hasCodeCoverage: false,
  },
  manifests: {
    ...SERVER,
    defaultDeployment: 'kubernetes',
    // Every request passes through the API server.
    defaultLoad: { threadsPerNode: 5, rate: 200 },
    noun: 'pod',
    hasCodeCoverage: false,
  },
  // Maelstrom nodes are held to Maelstrom's rules, and to no others.
  maelstrom: {
    ...ENV,
    defaultLoad: { threadsPerNode: 1, rate: 5 },
    takesBugs: false,
    freeChecks: [],
    mustRespond: false,
    hasOwnPace: true,
    hasCodeCoverage: true,
    optInFaults: [...ENV.optInFaults, ...SERVER.optInFaults],
  },
};

export function traitsOf({ kind }: { readonly kind: TargetKind }): Traits {
  return TRAITS[kind];
}

/** Narrows to the kinds that are defined by a `ServerTarget`. */
export function isServer(target: LoadedTarget): target is LoadedTarget<ServerKind> {
  return target.kind === 'server' || isProject(target);
}

/** Narrows to the kinds whose own files define their nodes, start order, restarts and test commands. */
export function isProject(target: LoadedTarget): target is LoadedTarget<ProjectKind> {
  return target.kind === 'compose' || target.kind === 'manifests';
}

/**
 * The definition with its kind. A user's definition may be frozen, be an instance of a class, or have a
 * `kind` of its own, so it is left unchanged, and stays the `this` of its methods.
 */
export function withKind<K extends TargetKind>(kind: K, definition: Definitions[K]): LoadedTarget<K> {
  const loaded = { kind };
  for (let owner: object | null = definition; owner !== null; owner = Object.getPrototypeOf(owner))
    for (const [name, { value, get }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      if (name in loaded) continue;
      const member =
        get === undefined
          ? { value: typeof value === 'function' ? value.bind(definition) : value }
          : { get: () => get.call(definition) };
      Object.defineProperty(loaded, name, { ...member, enumerable: true });
    }
  return loaded as LoadedTarget<K>;
}
