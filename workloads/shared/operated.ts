/**
 * A database managed by an operator. A user occasionally changes its desired size or version while clients
 * write to it. The data must survive every change, and in the end the database must match the last
 * declaration.
 */
import { BROKEN, isSettled, observationOf, rollout } from '../../checkers/rollout/index.ts';
import {
  type Asked,
  afterEvent,
  type Context,
  delay,
  type Generator,
  type GeneratorEvent,
  type GeneratorLike,
  type Invocation,
  limit,
  nextOp,
  nextOpThen,
  phases,
  type Random,
  type Workload,
  type WorkloadOptions,
} from '../../src/index.ts';
import { unlessWrittenAfterBackup } from './final-backup.ts';
import { retried } from './retried.ts';
import { standardCheckers } from './standard-checkers.ts';

/** Mean time between two declarations. */
const GAP_NS = 4e9;
/** The fraction of operations that observe the progress of the rollout. */
const OBSERVE_RATIO = 0.03;
/** The fractions of declarations that rotate the secret, and of new versions that fail to start. */
const ROTATION_RATIO = 0.25;
const BROKEN_RATIO = 0.3;
const SIZES = [1, 3, 3, 5] as const;
/** The final observations poll the cluster until it has settled. */
const POLL_GAP_NS = 2.5e8;
const POLLS_MAX = 200;
const ATTEMPTS_MAX = 40;
/** The time allowed for the system to respond again after a fault, and then for reconciliation. */
const RECOVERY_S = 10;
const CONVERGENCE_S = 15;

const OBSERVE: Invocation = { f: 'observe', value: null };
const BACK_UP: Invocation = { f: 'back-up', value: null };
const REBUILD: Invocation = { f: 'rebuild', value: null };
const TRAIL: Invocation = { f: 'trail', value: null };

interface Spec {
  readonly size: number;
  readonly minor: number;
  readonly isBroken: boolean;
  readonly secretRevision: number;
  /** Whether the database was ever ready. Only then is there a version to roll back to. */
  readonly wasReady: boolean;
}

const NO_SPEC: Spec = { size: 0, minor: 0, isBroken: false, secretRevision: 1, wasReady: false };

/** Passes through the operations of another generator, and periodically declares a new desired state. */
class Declarations implements Generator {
  readonly #inner: GeneratorLike;
  readonly #sizes: readonly number[];
  readonly #spec: Spec;
  readonly #dueNs: number;

  constructor(inner: GeneratorLike, sizes: readonly number[], spec: Spec, dueNs = 0) {
    this.#inner = inner;
    this.#sizes = sizes;
    this.#spec = spec;
    this.#dueNs = dueNs;
  }

  op(context: Context): Asked {
    const { random, timeNs } = context;
    if (timeNs < this.#dueNs) {
      if (random.chance(OBSERVE_RATIO)) return nextOpThen(OBSERVE, context, this);
      const step = nextOp(this.#inner, context);
      return Array.isArray(step) ? [step[0], this.#after(step[1])] : step;
    }
    const spec = this.#next(random);
    const { size, minor, isBroken, secretRevision } = spec;
    const value = { size, version: `1.${minor}${isBroken ? BROKEN : ''}`, secretRevision };
    const next = new Declarations(this.#inner, this.#sizes, spec, timeNs + random.int(2 * GAP_NS));
    return nextOpThen({ f: 'declare', value }, context, next);
  }

  #next(random: Random): Spec {
    const spec = this.#spec;
    const secretRevision = spec.secretRevision + Number(random.chance(ROTATION_RATIO));
    if (spec.size === 0 || random.chance(0.5))
      return { ...spec, secretRevision, size: random.pick(this.#sizes) };
    return {
      ...spec,
      secretRevision,
      minor: spec.minor + 1,
      isBroken: spec.wasReady && random.chance(BROKEN_RATIO),
    };
  }

  #after(inner: GeneratorLike): Declarations {
    return inner === this.#inner ? this : new Declarations(inner, this.#sizes, this.#spec, this.#dueNs);
  }

  update(context: Context, event: GeneratorEvent): Generator {
    const inner = afterEvent(this.#inner, context, event);
    const { type, f, value } = event.op;
    if (type === 'ok' && f === OBSERVE.f && observationOf(value)?.said.isReady)
      return new Declarations(inner, this.#sizes, { ...this.#spec, wasReady: true }, this.#dueNs);
    // Follow a failed declaration with another at once: without a database, nothing is tested.
    const hasFailed = f === 'declare' && (type === 'fail' || type === 'info');
    return hasFailed ? new Declarations(inner, this.#sizes, this.#spec) : this.#after(inner);
  }
}

/** Observes the cluster until it has settled. */
class UntilSettled implements Generator {
  readonly #inner: GeneratorLike;

  constructor(inner: GeneratorLike) {
    this.#inner = inner;
  }

  op(context: Context): Asked {
    const step = nextOp(this.#inner, context);
    return Array.isArray(step) ? [step[0], new UntilSettled(step[1])] : step;
  }

  update(context: Context, event: GeneratorEvent): Generator | null {
    const { type, f, value } = event.op;
    if (type === 'ok' && f === OBSERVE.f && isSettled(value)) return null;
    return new UntilSettled(afterEvent(this.#inner, context, event));
  }
}

function untilSettled(): GeneratorLike {
  return new UntilSettled(
    delay(
      POLL_GAP_NS,
      limit(POLLS_MAX, () => OBSERVE),
    ),
  );
}

export function untilDone(invocation: Invocation): GeneratorLike {
  return retried(invocation, { gapNs: POLL_GAP_NS, attemptsMax: ATTEMPTS_MAX });
}

/** There can be at most one member per node. */
function sizesFor({ nodeCount }: WorkloadOptions): readonly number[] {
  return SIZES.filter((size) => size <= nodeCount);
}

const OPERATIONS: Workload['operations'] = [
  {
    f: 'declare',
    access: 'write',
    takes: '{size, version, secretRevision}; a version that ends in -broken fails to start',
    gives: 'the same',
    doc:
      'Declares the desired state of the database. Succeeds once that is stored; reconciliation ' +
      'follows later.',
  },
  {
    f: 'observe',
    access: 'read',
    takes: 'null',
    gives:
      '{wanted: {size, version}, generation, said: {isReady, generation, rolledBackTo}, ' +
      'members: [[name, version, isReady], …], volumes: [member, …], migrations: [[version, isComplete], …]}',
    doc:
      'Returns a consistent snapshot: the desired state and its generation, the status that the ' +
      'operator reports and the generation that it refers to, the members, and the members that have ' +
      'a volume.',
  },
  {
    f: 'back-up',
    access: 'write',
    takes: 'null',
    gives: 'null',
    doc:
      'Takes the final backup of the database, after which nothing is written to it. There is at most ' +
      'one.',
  },
  {
    f: 'rebuild',
    access: 'write',
    takes: 'null',
    gives: 'null',
    doc:
      'Deletes the database with all its data, and declares one of the same size and version that is ' +
      'restored from the final backup. Succeeds once that is stored. Idempotent.',
  },
  {
    f: 'trail',
    access: 'read',
    takes: 'null',
    gives: 'a list of {revision, by, did, member, ready, voters, isRetired, isFailing}',
    doc:
      'Returns the audit trail of the members, in order: add, remove, add-volume and remove-volume; ' +
      'say-added and say-removed for the events that report them; and lead when another operator ' +
      'takes over. `ready` lists the other members that were ready, and `voters` the voting members.',
  },
];

/**
 * Runs the workload on a database that is changed meanwhile, and rebuilt from a backup before the final
 * reads. `write` is its function that changes the data.
 */
export function operated(write: string, inner: Workload): Workload {
  return {
    ...inner,
    hasRepeatableFinalReads: false,
    finalReadsAwaitData: true,
    operations: [...OPERATIONS, ...inner.operations],
    generator: (options) => new Declarations(inner.generator(options), sizesFor(options), NO_SPEC),
    finalGenerator: (options) =>
      phases(
        untilSettled(),
        untilDone(BACK_UP),
        untilDone(REBUILD),
        untilSettled(),
        untilDone(TRAIL),
        inner.finalGenerator!(options),
      ),
    isFair: (ops, nodeCount) =>
      ops.every(({ f, value }) => f !== 'declare' || (value as { size: number }).size <= nodeCount),
    checkers: (options) => [
      rollout({ convergenceMs: 1000 * ((options.recoveryS ?? RECOVERY_S) + CONVERGENCE_S) }),
      ...inner.checkers(options).map((checker) => unlessWrittenAfterBackup(checker, write)),
      ...standardCheckers(options, { createdBy: 'declare' }),
    ],
  };
}
