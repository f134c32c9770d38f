/**
 * Faults at the steps of a protocol. A service is most often wrong about what happens if one reply is lost,
 * one request is late, or the process dies between two writes. A fault at a random time seldom meets such a
 * moment, and stops everything else too. These faults wait for one kind of request or reply, such as the
 * reply to a `COMMIT`, and leave the other connections serving.
 *
 * The faults come in rounds. Each is for the step and the kind of fault that the run has tried least, and one
 * heal ends the round. With the option `phase`, the faults come in pairs: one waits for a node's next
 * connection, and the other ends the present ones.
 */
import {
  ANY_STEP,
  type ClusterView,
  type Context,
  type Effect,
  eligibleNodes,
  FAULT_VARIANTS,
  type Generator,
  type Invocation,
  type Nemesis,
  type NemesisOptions,
  nextOpThen,
  type ProtocolStep,
  type Random,
  type StepFault,
  selectorsFrom,
} from '../src/index.ts';

const DEFAULT_KINDS: Readonly<Record<string, string>> = {
  'reset-step': 'the connection is reset, and the request or the reply is lost',
  'hold-step': 'the request or the reply is delayed',
  'pause-step': 'the node is paused before it reads the reply',
  'kill-step': 'the node is killed just before or after a write, and restarted',
};
const OPT_IN_KINDS: Readonly<Record<string, string>> = {
  'close-step': 'the connection is closed in an orderly way, and the request or the reply is lost',
  'cut-step': 'the first part of the reply arrives, and then the connection is closed or reset',
};
const KINDS: Readonly<Record<string, string>> = { ...DEFAULT_KINDS, ...OPT_IN_KINDS };
/** These kinds end a connection, and so make a node reconnect. */
const BREAKING: readonly string[] = ['reset-step', 'close-step', 'cut-step'];
const ENDINGS = ['close', 'reset'] as const;
/** How many messages of a new connection pass before its fault. A handshake has few. */
const SKIPS = { handshake: [0, 0, 0, 1, 2], recovery: [0, 0, 1, 1, 2, 3, 4] } as const;
const END: Invocation = { f: 'stop-steps', value: { nodes: [] } };

/** A round lasts two nemesis intervals. Its faults are armed in the first, so that each has time to last. */
const FAULTS_PER_ROUND = 14;
/** With more, a driver's backoff would grow, and it would seldom get past its handshake. */
const PAIRS_PER_ROUND = 2;
/** A round has at most one fault of each of these kinds, so that most nodes keep serving. */
const OF_NODES: readonly string[] = ['pause-step', 'kill-step'];
/**
 * Above this nemesis interval, delays are meant to outlast timeouts and leases. Each round then spares one
 * replica, which acts while the others are delayed.
 */
const SHORT_INTERVAL_MS_MAX = 1000;
/** A delay lasts one of these numbers of nemesis intervals, stretched to up to twice as long. */
const DURATIONS = { short: [0.15, 0.3, 0.6, 1], long: [0.3, 0.6, 1] } as const;
/** A supervisor restarts a crashed process at once. */
const DOWN_MS = 20;
/** A retry is tested only if the attempt after it can fail too. */
const TIMES = [1, 1, 1, 1, 2, 4] as const;
/**
 * How often a fault is tried at a node's own request with an effect, relative to a read. Most mistakes show
 * when a write is late, or when the program does not learn that it has taken effect.
 */
const EFFECT_WEIGHTS: Readonly<Record<string, Readonly<Record<StepFault['at'], number>>>> = {
  'reset-step': { request: 3, reply: 5 },
  'hold-step': { request: 5, reply: 2 },
  'pause-step': { request: 1, reply: 2 },
  'kill-step': { request: 1, reply: 3 },
  'close-step': { request: 3, reply: 5 },
  'cut-step': { request: 1, reply: 2 },
};
/** A fault on the connection of a client runs little code of the system. */
const CLIENT_WEIGHT = 0.3;
/** A step that has not recurred may be a rare one, but most likely its name is generated. */
const TRANSIENT_WEIGHT = 0.3;

/** One step with one kind of fault. Replicas share their trials. */
interface Trial {
  readonly kind: string;
  readonly step: ProtocolStep;
  readonly at: StepFault['at'];
}

interface State {
  readonly dueNs: number;
  readonly roundIndex: number;
  /** The faults of the present round so far. */
  readonly round: readonly Trial[];
  /** The faults of the round that is being healed. */
  readonly healed: readonly Trial[];
  /** How often the run has armed each trial, and more for a long delay that has taken effect. */
  readonly counts: ReadonlyMap<string, number>;
  /** By pattern: by how many the faults that missed its steps outnumber those that hit. */
  readonly misses: ReadonlyMap<string | undefined, number>;
}

/** The transient steps share one count, or each new one would be the least tried. */
function keyOf({ kind, step, at }: Trial): string {
  return `${kind} ${at} ${step.isFromClient} ${step.isTransient ? '' : step.name}`;
}

/**
 * A kill next to a request without effect leaves the same state as one at the previous write. A pause shows
 * nothing unless another node can act meanwhile.
 */
function isUseful({ kind, step, at }: Trial, hasSeveralSenders: boolean): boolean {
  if (kind === 'cut-step') return !step.isFromClient;
  if (kind === 'kill-step') return step.hasEffect && (at === 'reply' || !step.isFromClient);
  return kind !== 'pause-step' || (at === 'reply' && !step.isFromClient && hasSeveralSenders);
}

function selectedKinds({ targets, parameters = {} }: NemesisOptions): readonly string[] {
  if (targets.some((target) => target in KINDS)) return selectorsFrom(targets, KINDS);
  if (parameters.keepRatio !== undefined || parameters.ending !== undefined) return ['cut-step'];
  if (parameters.phase === undefined) return Object.keys(DEFAULT_KINDS);
  return BREAKING.filter((kind) => kind !== 'cut-step' || parameters.at !== 'request');
}

/** A line of a schedule must wait for a step of the nodes that it names. */
function candidateNodes({ targets, isScheduled }: NemesisOptions, cluster: ClusterView): string[] {
  const named = isScheduled ? cluster.nodes.filter(({ id }) => targets.includes(id)) : [];
  return (named.length > 0 ? named : eligibleNodes(cluster)).map(({ id }) => id);
}

/** Another case, or a name of release 0.3.0, counts only if no step has the exact name. */
function stepsNamed(prefix: string, steps: readonly ProtocolStep[]): ProtocolStep[] {
  const exact = steps.filter(({ name }) => name.startsWith(prefix));
  if (exact.length > 0) return exact;
  return steps.flatMap((step) => {
    if (step.name.toLowerCase().startsWith(prefix.toLowerCase())) return step;
    const names = [...(step.formerNames ?? [])].filter((name) => name.startsWith(prefix));
    return names.map((name) => ({ ...step, name }));
  });
}

/** Until a step has occurred that fits the options, a fault waits for any that does. */
function trialsOf(options: NemesisOptions, cluster: ClusterView): Trial[] {
  const { parameters = {} } = options;
  const nodes = candidateNodes(options, cluster);
  const prefix = parameters.step === undefined || parameters.step === ANY_STEP ? '' : String(parameters.step);
  const moments = (['request', 'reply'] as const).filter((at) => (parameters.at ?? at) === at);
  const trials = (steps: readonly ProtocolStep[]): Trial[] =>
    selectedKinds(options).flatMap((kind) =>
      steps.flatMap((step) =>
        (kind === 'cut-step' ? (['reply'] as const) : moments).map((at) => ({ kind, step, at })),
      ),
    );
  const awaiting = (ids: readonly string[]): Trial[] =>
    trials(ids.map((node) => ({ node, name: prefix || ANY_STEP, isFromClient: false, hasEffect: true })));
  const seen = stepsNamed(
    prefix,
    (cluster.steps ?? []).filter(({ node }) => nodes.includes(node)),
  );
  const senders = new Set(
    (cluster.steps ?? []).flatMap(({ node, isFromClient }) => (isFromClient ? [] : node)),
  );
  // What a node sends first on a new connection may never have occurred under load.
  if (parameters.phase !== undefined) {
    const callers = nodes.filter((node) => senders.has(node));
    return awaiting(callers.length > 0 ? callers : nodes);
  }
  const useful = trials(seen).filter((trial) => isUseful(trial, senders.size > 1));
  return useful.length > 0 ? useful : awaiting(nodes);
}

function weightOf({ kind, step, at }: Trial): number {
  const factor = step.isTransient ? TRANSIENT_WEIGHT : 1;
  if (step.isFromClient && kind !== 'kill-step') return factor * CLIENT_WEIGHT;
  return factor * (step.hasEffect ? EFFECT_WEIGHTS[kind]![at] : 1);
}

/**
 * The nodes that clients call are replicas of each other. Two other nodes are replicas if one sends most of
 * the other's steps: an idle worker sends only some of a busy one's, and unrelated services share a few.
 */
function areReplicas(
  pair: readonly string[],
  { clientNodes }: NemesisOptions,
  cluster: ClusterView,
): boolean {
  const called = pair.filter((node) => clientNodes?.includes(node) ?? true);
  if (called.length > 0) return called.length === pair.length;
  const [first = [], second = []] = pair.map((id) =>
    (cluster.steps ?? []).flatMap(({ node, name, isFromClient }) =>
      node === id && !isFromClient ? name : [],
    ),
  );
  return 2 * first.filter((name) => second.includes(name)).length > Math.min(first.length, second.length);
}

/** The nodes that have trials, in groups of two or more replicas. */
function replicaGroups(trials: readonly Trial[], options: NemesisOptions, cluster: ClusterView): string[][] {
  const groups: string[][] = [];
  for (const { id } of cluster.nodes) {
    if (!trials.some(({ step }) => step.node === id)) continue;
    const group = groups.find((nodes) => nodes.some((node) => areReplicas([node, id], options, cluster)));
    if (group === undefined) groups.push([id]);
    else group.push(id);
  }
  return groups.filter((nodes) => nodes.length > 1);
}

function allowedTrials(options: NemesisOptions, context: Context, { round, roundIndex }: State): Trial[] {
  const trials = trialsOf(options, context.cluster);
  const isLong = options.intervalMs > SHORT_INTERVAL_MS_MAX;
  const groups = isLong ? replicaGroups(trials, options, context.cluster) : [];
  const spared = groups.map((nodes) => nodes[roundIndex % nodes.length]);
  // A second long delay at one step would keep requests from the later steps for the whole round.
  const excludes = (earlier: Trial, { kind, step }: Trial): boolean =>
    (earlier.kind === kind && OF_NODES.includes(kind)) ||
    (isLong && earlier.step.node === step.node && earlier.step.name === step.name);
  const open = trials.filter(({ step }) => !spared.includes(step.node));
  const allowed = open.filter((trial) => !round.some((earlier) => excludes(earlier, trial)));
  return allowed.length > 0 ? allowed : open;
}

function leastTried(trials: readonly Trial[], { counts, misses }: State, random: Random): Trial {
  const scored = trials.map((trial) => ({
    trial,
    score:
      ((counts.get(keyOf(trial)) ?? 0) + (misses.get(trial.step.pattern) ?? 0) + random.unit()) /
      weightOf(trial),
  }));
  return scored.reduce((best, each) => (each.score < best.score ? each : best)).trial;
}

function faultOf({ kind, step, at }: Trial, options: NemesisOptions, random: Random): Invocation {
  const { intervalMs, parameters = {} } = options;
  const durations: readonly number[] = DURATIONS[intervalMs > SHORT_INTERVAL_MS_MAX ? 'long' : 'short'];
  const intervals = random.pick(durations) * (1 + random.unit());
  const drawnMs = kind === 'kill-step' ? DOWN_MS : Math.round(intervals * intervalMs) || DOWN_MS;
  const value = {
    ...{ nodes: [step.node], step: step.name, at },
    ...(!BREAKING.includes(kind) && { durationMs: parameters.durationMs ?? drawnMs }),
    ...(!OF_NODES.includes(kind) && { times: parameters.times ?? random.pick(TIMES) }),
    ...(kind === 'cut-step' && {
      keepRatio: parameters.keepRatio ?? random.int(101) / 100,
      ending: parameters.ending ?? random.pick(ENDINGS),
    }),
    ...positionFields(options, random),
  };
  return { f: kind, value };
}

/** Where in the life of a connection the fault waits. */
function positionFields(
  { parameters = {}, isScheduled, isMakeUp }: NemesisOptions,
  random: Random,
): Pick<StepFault, 'phase' | 'skip'> {
  const { phase, step = ANY_STEP, skip: given } = parameters as Partial<StepFault>;
  const isDrawn = phase !== undefined && step === ANY_STEP && !isScheduled && !isMakeUp;
  const skip = given ?? (isDrawn ? random.pick<number>(SKIPS[phase]) : 0);
  return { ...(phase !== undefined && { phase }), ...(skip > 0 && { skip }) };
}

/**
 * Follows each fault with a phase, and makes its node reconnect. A pool that loses only one connection would
 * continue with the others.
 */
function poolFault({ step }: Trial, random: Random): Invocation {
  const at = random.pick(['request', 'reply']);
  const value = { nodes: [step.node], step: ANY_STEP, at, endsPool: true };
  return { f: random.pick(['reset-step', 'close-step']), value };
}

/**
 * A long delay keeps requests from the later steps, whose faults then wait in vain. Each delay that has taken
 * effect therefore goes behind all trials that have not.
 */
function afterLongDelays(state: State, effects: readonly Effect[]): State {
  const counts = new Map(state.counts);
  for (const [i, trial] of state.healed.entries())
    if ((effects[i]?.count ?? 0) > 0) counts.set(keyOf(trial), counts.get(keyOf(trial))! + weightOf(trial));
  return { ...state, counts };
}

/**
 * Numbered names seem to recur if each restart resets their counter, but faults mostly miss them. A miss
 * therefore counts against all steps of the same pattern, and the pattern itself gets the faults instead.
 */
function afterMisses(state: State, effects: readonly Effect[]): State {
  const misses = new Map(state.misses);
  for (const [i, { step }] of state.healed.entries()) {
    const change = (effects[i]?.count ?? 0) > 0 ? -1 : 1;
    if (step.pattern !== undefined)
      misses.set(step.pattern, Math.max(0, (misses.get(step.pattern) ?? 0) + change));
  }
  return { ...state, misses };
}

function rounds(options: NemesisOptions, state: State): Generator {
  const intervalNs = options.intervalMs * 1e6;
  const { phase, perRound: given } = options.parameters ?? {};
  const perRound =
    phase === undefined ? Number(given ?? FAULTS_PER_ROUND) : 2 * Number(given ?? PAIRS_PER_ROUND);
  const generator: Generator = {
    op(context) {
      const { timeNs, random } = context;
      if (timeNs < state.dueNs) return state.dueNs;
      const then = (op: Invocation, next: State) => nextOpThen(op, context, rounds(options, next));
      if (state.round.length === perRound)
        return then(END, { ...state, roundIndex: state.roundIndex + 1, round: [], healed: state.round });
      const unpaired = phase !== undefined && state.round.length % 2 === 1 ? state.round.at(-1) : undefined;
      const trial = unpaired ?? leastTried(allowedTrials(options, context, state), state, random);
      const round = [...state.round, trial];
      const gapNs = round.length === perRound ? intervalNs : (2 * random.unit() * intervalNs) / perRound;
      const counts = new Map(state.counts).set(keyOf(trial), (state.counts.get(keyOf(trial)) ?? 0) + 1);
      const dueNs = timeNs + Math.ceil(gapNs);
      const fault = unpaired ? poolFault(trial, random) : faultOf(trial, options, random);
      return then(fault, { ...state, dueNs, round, counts });
    },
    update(_, { op }) {
      const isHealed = op.process === 'nemesis' && op.f === END.f && op.type !== 'invoke';
      if (!isHealed) return generator;
      const heal = (op.value as { effect?: Effect } | null)?.effect;
      const effects = (heal?.evidence.byFault ?? []) as readonly Effect[];
      const counted = options.intervalMs > SHORT_INTERVAL_MS_MAX ? afterLongDelays(state, effects) : state;
      return rounds(options, { ...afterMisses(counted, effects), healed: [] });
    },
  };
  return generator;
}

const step: Nemesis = {
  name: 'step',
  summary: 'resets, delays, pauses or kills at one kind of request or reply, such as the reply to a COMMIT',
  needs: ['net.steps', 'process.kill', 'process.pause'],
  faults: FAULT_VARIANTS.step.map((variant) => ({
    begin: `${variant}-step`,
    end: END.f,
    kind: 'step',
    variant,
    strengths: ['times', 'durationMs'],
  })),
  // This nemesis needs a pace of its own, so a guided soak gives it whole seeds.
  isOptIn: true,
  awaitsRequests: true,
  endsTogether: true,
  isPreparatory: ({ endsPool }) => endsPool === true,
  targets: KINDS,
  optInTargets: Object.keys(OPT_IN_KINDS),
  parameters: {
    step: {
      unit: 'text',
      doc: 'the start of the request, without its values: `COMMIT`, `SET lock:*`, `POST /orders`',
    },
    // In a schedule, `at` is the time.
    at: {
      unit: 'text',
      alias: 'message',
      choices: ['request', 'reply'],
      doc: 'before the request is processed, or after',
    },
    durationMs: {
      unit: 'ms',
      alias: 'duration',
      min: 0,
      doc: 'how long the message is held, or the node is paused or down',
    },
    perRound: {
      unit: 'integer',
      min: 1,
      doc: `the faults in two nemesis intervals (default: ${FAULTS_PER_ROUND}), or the pairs with a phase`,
    },
    times: { unit: 'integer', min: 1, doc: 'the number of messages that one fault of a connection affects' },
    phase: {
      unit: 'text',
      choices: Object.keys(SKIPS),
      doc: 'only in handshakes, or only on connections that replace lost ones',
    },
    skip: { unit: 'integer', min: 0, doc: 'the matching messages that pass first on each connection' },
    keepRatio: { unit: 'ratio', alias: 'keep', min: 0, max: 1, doc: 'the share of a cut reply that arrives' },
    ending: { unit: 'text', choices: ENDINGS, doc: 'how the connection ends after a cut reply' },
  },
  problemWith: ({ at, keepRatio, ending }) =>
    at === 'request' && (keepRatio ?? ending) !== undefined
      ? 'only a reply can be cut, not a request'
      : undefined,
  generator: (options) =>
    rounds(options, { dueNs: 0, roundIndex: 0, round: [], healed: [], counts: new Map(), misses: new Map() }),
  finalGenerator: () => END,
  invoke({ f, value }, { faults }) {
    if (f === END.f) return faults.steps!.heal();
    return faults.steps!.arm({ ...(value as StepFault), action: f.split('-')[0] as StepFault['action'] });
  },
};

export default step;
