/**
 * Faults at the steps of a protocol. A service is most often wrong about what happens if one reply is lost,
 * one request is late, or the process dies between two writes. A fault at a random time seldom meets such a
 * moment, and stops everything else too. These faults wait for one kind of request or reply, such as the
 * reply to a `COMMIT`, and leave the other connections serving.
 *
 * The faults come in rounds. Each is for the step and the kind of fault that the run has tried least, and one
 * heal ends the round.
 */
import {
  ANY_STEP,
  type Context,
  eligibleNodes,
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

const KINDS: Readonly<Record<string, string>> = {
  'reset-step': 'the connection is reset, and the request or the reply is lost',
  'hold-step': 'the request or the reply is delayed',
  'pause-step': 'the node is paused before it reads the reply',
  'kill-step': 'the node is killed just before or after a write, and restarted',
};
const END: Invocation = { f: 'stop-steps', value: { nodes: [] } };

/** A round lasts two nemesis intervals. Its faults are armed in the first, so that each has time to last. */
const FAULTS_PER_ROUND = 14;
/** A round has at most one of each, so that most nodes keep serving. A restart also costs much CPU time. */
const OF_NODES: readonly string[] = ['pause-step', 'kill-step'];
/**
 * In nemesis intervals, and each is stretched to up to twice as long. Short delays reorder requests, and long
 * ones outlast timeouts and leases.
 */
const DURATIONS = [0.15, 0.3, 0.6, 1] as const;
/** A supervisor restarts a crashed process at once. */
const DOWN_MS = 20;
/** A retry is tested only if the attempt after it can fail too. */
const TIMES = [1, 1, 2, 4] as const;
/** A node's own request with an effect is tried this many times as often as a read or a client's request. */
const EFFECT_WEIGHT = 3;

/** One step with one kind of fault. Replicas share their trials. */
interface Trial {
  readonly kind: string;
  readonly step: ProtocolStep;
  readonly at: StepFault['at'];
}

interface State {
  readonly dueNs: number;
  /** The faults of the present round so far. */
  readonly round: readonly Trial[];
  /** How often the run has armed each trial. */
  readonly counts: ReadonlyMap<string, number>;
}

function keyOf({ kind, step, at }: Trial): string {
  return `${kind} ${at} ${step.isFromClient} ${step.name}`;
}

/**
 * A kill next to a request without effect leaves the same state as one at the previous write. A pause shows
 * nothing unless another node can act meanwhile.
 */
function isUseful({ kind, step, at }: Trial, hasSeveralSenders: boolean): boolean {
  if (kind === 'kill-step') return step.hasEffect && (at === 'reply' || !step.isFromClient);
  return kind !== 'pause-step' || (at === 'reply' && !step.isFromClient && hasSeveralSenders);
}

/** Until a step has occurred that fits the options, a fault waits for any that does. */
function trialsOf({ targets, parameters = {} }: NemesisOptions, { cluster }: Context): Trial[] {
  const nodes = eligibleNodes(cluster).map(({ id }) => id);
  const prefix = parameters.step === undefined || parameters.step === ANY_STEP ? '' : String(parameters.step);
  const moments = (['request', 'reply'] as const).filter((at) => (parameters.at ?? at) === at);
  const trials = (steps: readonly ProtocolStep[]): Trial[] =>
    selectorsFrom(targets, KINDS).flatMap((kind) =>
      steps.flatMap((step) => moments.map((at) => ({ kind, step, at }))),
    );
  const seen = (cluster.steps ?? []).filter(
    ({ node, name }) => nodes.includes(node) && name.startsWith(prefix),
  );
  const senders = new Set(
    (cluster.steps ?? []).flatMap(({ node, isFromClient }) => (isFromClient ? [] : node)),
  );
  const useful = trials(seen).filter((trial) => isUseful(trial, senders.size > 1));
  if (useful.length > 0) return useful;
  return trials(
    nodes.map((node) => ({ node, name: prefix || ANY_STEP, isFromClient: false, hasEffect: true })),
  );
}

function leastTried(trials: readonly Trial[], { round, counts }: State, random: Random): Trial {
  const allowed = trials.filter(
    ({ kind }) => !OF_NODES.includes(kind) || !round.some((each) => each.kind === kind),
  );
  const scored = (allowed.length > 0 ? allowed : trials).map((trial) => {
    const weight = trial.step.hasEffect && !trial.step.isFromClient ? EFFECT_WEIGHT : 1;
    return { trial, score: ((counts.get(keyOf(trial)) ?? 0) + random.unit()) / weight };
  });
  return scored.reduce((best, each) => (each.score < best.score ? each : best)).trial;
}

function faultOf({ kind, step, at }: Trial, options: NemesisOptions, random: Random): Invocation {
  const { intervalMs, parameters = {} } = options;
  const intervals = random.pick(DURATIONS) * (1 + random.unit());
  const drawnMs = kind === 'kill-step' ? DOWN_MS : Math.round(intervals * intervalMs) || DOWN_MS;
  const value = {
    ...{ nodes: [step.node], step: step.name, at },
    ...(kind !== 'reset-step' && { durationMs: parameters.durationMs ?? drawnMs }),
    ...(!OF_NODES.includes(kind) && { times: parameters.times ?? random.pick(TIMES) }),
  };
  return { f: kind, value };
}

function rounds(options: NemesisOptions, state: State): Generator {
  const intervalNs = options.intervalMs * 1e6;
  const perRound = Number(options.parameters?.perRound ?? FAULTS_PER_ROUND);
  const generator: Generator = {
    op(context) {
      const { timeNs, random } = context;
      if (timeNs < state.dueNs) return state.dueNs;
      const then = (op: Invocation, next: State) => nextOpThen(op, context, rounds(options, next));
      if (state.round.length === perRound) return then(END, { ...state, round: [] });
      const trial = leastTried(trialsOf(options, context), state, random);
      const round = [...state.round, trial];
      const gapNs = round.length === perRound ? intervalNs : (2 * random.unit() * intervalNs) / perRound;
      const counts = new Map(state.counts).set(keyOf(trial), (state.counts.get(keyOf(trial)) ?? 0) + 1);
      return then(faultOf(trial, options, random), { dueNs: timeNs + Math.ceil(gapNs), round, counts });
    },
    update: () => generator,
  };
  return generator;
}

const step: Nemesis = {
  name: 'step',
  summary: 'resets, delays, pauses or kills at one kind of request or reply, such as the reply to a COMMIT',
  needs: ['net.steps', 'process.kill', 'process.pause'],
  faults: Object.keys(KINDS).map((kind) => ({ begin: kind, end: END.f, strengths: ['times', 'durationMs'] })),
  // It needs a pace of its own, so a guided soak gives it whole seeds.
  isOptIn: true,
  endsTogether: true,
  targets: KINDS,
  parameters: {
    step: {
      unit: 'text',
      doc: 'the start of the request, without its values: `COMMIT`, `SET lock:*`, `POST /orders`',
    },
    at: { unit: 'text', choices: ['request', 'reply'], doc: 'before the request is processed, or after' },
    durationMs: {
      unit: 'ms',
      alias: 'duration',
      min: 0,
      doc: 'how long the message is held, or the node is paused or down',
    },
    perRound: {
      unit: 'integer',
      min: 1,
      doc: `the faults in two nemesis intervals (default: ${FAULTS_PER_ROUND})`,
    },
    times: { unit: 'integer', min: 1, doc: 'the number of messages that one reset or hold affects' },
  },
  generator: (options) => rounds(options, { dueNs: 0, round: [], counts: new Map() }),
  finalGenerator: () => END,
  invoke({ f, value }, { faults }) {
    if (f === END.f) return faults.steps!.heal();
    return faults.steps!.arm({ ...(value as StepFault), action: f.split('-')[0] as StepFault['action'] });
  },
};

export default step;
