/**
 * A nemesis packages one kind of fault: when to inject it (generator), how (invoke), and how to heal it.
 * The generator chooses the nodes from the cluster view and records them in the operation, so the plan
 * states what was really done and a replay makes no choices.
 */

import type { ClientFaults } from '../client.ts';
import type { Capability, Cluster, Effect, Link } from '../cluster.ts';
import type { ClusterView, NodeView } from '../context.ts';
import type { Eventual } from '../eventual.ts';
import type { GeneratorLike } from '../generator.ts';
import type { Invocation } from '../history/op.ts';
import type { MaybePromise } from '../maybe-promise.ts';
import type { NodeId } from '../node.ts';
import type { Random } from '../random.ts';
import type { FaultTraits } from './fault-kind.ts';
import type { FaultRecord } from './fault-record.ts';
import type { FaultParameter, FaultParameters } from './parameters.ts';

/** How often a nemesis injects faults, and into which nodes. */
export interface NemesisOptions {
  /** Mean time between two operations of this nemesis, in milliseconds. */
  readonly intervalMs: number;
  /**
   * Node selectors or fault kinds to choose from. If none applies to this nemesis, it uses all of its own.
   */
  readonly targets: readonly string[];
  /** Those of `Nemesis.parameters` that the user has set. The nemesis chooses the others. */
  readonly parameters?: FaultParameters;
  /** What the deployment can do to this target. */
  readonly capabilities?: readonly Capability[];
  /** The target is meant to survive duplicates that are this late. Default: 0. */
  readonly lateDuplicatesMs?: number;
  /** The nodes that clients connect to. Default: all. */
  readonly clientNodes?: readonly NodeId[];
  /** Set if the target declares its cluster. */
  readonly declared?: DeclaredOperations;
  /** Its faults have had no proven effect so far, so it should choose one that is sure to have some. */
  readonly isMakeUp?: boolean;
  /** The fault is a line of a schedule, so no make-up fault follows if it is too small to count. */
  readonly isScheduled?: boolean;
  /**
   * A generator starts over in each round, and when an outage has ended its faults early. It may record here
   * the nodes to which it has done lasting harm, and its successors get the same set.
   */
  readonly faultyNodes?: Set<NodeId>;
}

/** What an operator may do to a declared cluster. */
export interface DeclaredOperations {
  readonly members: readonly NodeId[];
  /** A removed node must rejoin with its old disk. */
  readonly keepsDisks: boolean;
  /** The names of its maintenance tasks. */
  readonly tasks: readonly string[];
}

/** The operation that injects a fault and the one that heals it. Names are unique across all nemeses. */
export interface FaultPair extends FaultTraits {
  readonly begin: string;
  readonly end: string;
  /** Numeric fields in the value of `begin` that set the fault's strength. Shrinking tries smaller ones. */
  readonly strengths?: readonly string[];
  /** Fields in the value of `begin` that a schedule passes on to `end`. */
  readonly healSettings?: readonly string[];
  /** Fields in the values of `begin` and `end` that only steer the generator. Outputs omit them. */
  readonly generatorFields?: readonly string[];
}

/** Where a triggered fault is aimed: a node fault at `nodes`, a network fault at the `links` of `node`. */
export interface TriggerAim {
  readonly nodes: readonly NodeId[];
  /** The node whose event fired the trigger. */
  readonly node: NodeId;
  readonly links: readonly Link[];
}

/** A fault of a schedule that is due. */
export interface DueFault {
  /** Its `fault` and `on`, as written. */
  readonly fault: string;
  readonly on: readonly string[];
  /** The nodes that it names, or else all that may be selected. */
  readonly nodes: readonly NodeView[];
  readonly parameters: FaultParameters | undefined;
}

export interface Nemesis {
  readonly name: string;
  readonly summary: string;
  /** The only bundled target that it serves. `faultline list` shows it under that target. */
  readonly bundledFor?: string;
  /** The capabilities that it uses. A deployment that lacks one rejects the run before it starts. */
  readonly needs: readonly Capability[];
  /** Further capabilities that it uses where the deployment has them. */
  readonly uses?: readonly Capability[];
  /** It applies only if the user names it: `all`, groups and soaks leave it out. */
  readonly isOptIn?: boolean;
  /**
   * Each of its faults waits for a request, and interrupts the work that the request belongs to. It has no
   * effect on a system that sends none, and a soak allows for a lease to expire after it.
   */
  readonly awaitsRequests?: boolean;
  readonly faults: readonly FaultPair[];
  /** A correct node may exit under this fault, because crashing is safer than continuing. */
  readonly nodesMayExit?: boolean;
  /** @deprecated Use `nodesMayExit`. */
  readonly nodesMayEnd?: boolean;
  /** Healing one of its faults heals all of them, whichever nodes are named. */
  readonly endsTogether?: boolean;
  /** Healing needs a working system, so its faults are healed after those of other nemeses. */
  readonly endsLast?: boolean;
  /**
   * Nemeses that no system can survive together with this one. `all` then selects those and omits this one.
   */
  readonly conflictsWith?: readonly string[];
  /** @deprecated Use `conflictsWith`. */
  readonly apartFrom?: readonly string[];
  /** Numeric fields of its operations that a schedule may set, each with a one-line description. */
  readonly settings?: Readonly<Record<string, string>>;
  /** What a user may set, on the command line or in a schedule. The generator receives the values. */
  readonly parameters?: Readonly<Record<string, FaultParameter>>;
  /** Why it cannot be run with these parameters, such as one that is missing. */
  problemWith?(parameters: FaultParameters, declared?: DeclaredOperations): string | undefined;
  /**
   * Why a fault was too small to count, whatever the deployment observed; undefined if it was not.
   * `value` is that of the operation that injected it.
   */
  whyNegligible?(fault: FaultRecord, value: Readonly<Record<string, unknown>>): string | undefined;
  /**
   * Whether the fault with this value only creates the situation that the fault before it waits for. Its
   * effect does not prove that the nemesis has tested anything.
   */
  isPreparatory?(value: Readonly<Record<string, unknown>>): boolean;
  /** Further fields of the operation if a schedule names the nodes, such as the links to cut. */
  aimedAt?(
    nodes: readonly NodeId[],
    cluster: ClusterView,
    options?: NemesisOptions,
  ): Readonly<Record<string, unknown>>;
  /**
   * If a scheduled fault rolls through its nodes: the operation that begins each step. The steps are spread
   * over the fault's duration, and each is healed at once.
   */
  steps?(due: DueFault): readonly Invocation[] | undefined;
  /**
   * Lets triggers inject the first of its `faults`, at any time and on any nodes. Returns further fields
   * of the operation's value. With `links` among them, or with `endsTogether`, the heal names no nodes.
   */
  triggered?(aim: TriggerAim, random: Random): Readonly<Record<string, unknown>>;
  /** The values that `NemesisOptions.targets` may contain, each with a one-line description. */
  readonly targets: Readonly<Record<string, string>>;
  /** On a smaller cluster it can have no effect. Default: 1. */
  readonly nodesMin?: number;
  /** The same for those of `targets` that need more nodes than the nemesis itself. */
  readonly targetNodesMin?: Readonly<Record<string, number>>;
  /** By default it also affects clients where the deployment has `net.clients`. One node is then enough. */
  readonly faultsClients?: boolean;
  /** Those of `targets` that a deployment rejects unless it has a further capability. */
  readonly targetNeeds?: Readonly<Record<string, Capability>>;
  /** Those of `targets` that apply only if the user names them. A soak never picks them at random. */
  readonly optInTargets?: readonly string[];
  /**
   * An endless series of faults. The values of `begin` operations are concrete, JSON-serializable
   * `FaultValue`s.
   */
  generator(options: NemesisOptions): GeneratorLike;
  /** Heals every fault that may still be active. Runs after each round of faults. */
  finalGenerator(options: NemesisOptions): GeneratorLike;
  /** How long an operation may take on the run's clock, besides the faults that it awaits. Default: 120 s. */
  readonly timeoutMs?: number;
  /**
   * If it throws an error of its own or does not finish, the run ends, and its verdict is unknown. An error
   * of a fault that it awaits does not end the run: that operation counts as having had no effect.
   */
  invoke(op: Invocation, cluster: Cluster, clients?: ClientFaults): MaybePromise<Effect> | Eventual<Effect>;
}

/** The value of every nemesis operation. A nemesis may add fields of its own. */
export interface FaultValue {
  /** The affected nodes, for reports. */
  readonly nodes: readonly string[];
  readonly [field: string]: unknown;
}
