/**
 * The recipe for damage that adds up. Take a service that loses one pooled connection whenever a reset meets
 * a query that waits for a paused database. Its pool has ten, so clients notice nothing until that has
 * happened ten times without a restart of the service. Random faults seldom repeat a coincidence so often,
 * and soon kill the service. This recipe draws one short sequence, and repeats it for the whole seed:
 *
 *     { at: 2, fault: pause, on: db, for: 0.5, repeat: 20, every: 1 }
 *     { at: 2.3, fault: reset, on: db, for: 0.1, repeat: 20, every: 1 }
 */
import type { FaultKind } from '../../core/faults/fault-kind.ts';
import { inlineSchedule } from '../../core/faults/fault-schedule.ts';
import type { NodeId } from '../../core/node.ts';
import { ofKind } from '../../run/adaptive/kinds.ts';
import { inTurn } from './in-turn.ts';
import type { Draw, Recipe, SeedOptions } from './recipe.ts';
import { CLIENTS, dependenciesToHit } from './recipe-options.ts';

/** The first fault is an outage, in which requests pile up. The others meet them, or the recovery. */
type Sequence = readonly [outage: FaultKind, ...others: FaultKind[]];

/**
 * One fault can free what another has leaked, as a reset frees the connection of an abandoned request, so
 * most sequences are pairs. A short soak reaches only the first, which therefore combines the likeliest ones.
 */
const SEQUENCES: readonly Sequence[] = [
  ['pause', 'reset', 'disconnect'],
  ['pause', 'reset'],
  ['pause', 'disconnect'],
  ['pause', 'kill'],
  ['partition', 'pause'],
  ['pause', 'pause'],
  ['partition', 'reset'],
  ['partition', 'disconnect'],
  ['partition', 'kill'],
  ['partition', 'reset', 'pause'],
  ['kill', 'disconnect'],
  ['kill', 'partition'],
];

/** Pools tend to have ten connections, and not every repetition meets a request at the right step. */
const REPEAT = 20;
/** A low time limit gets fewer repetitions, because a real injection and its heal take time. */
const PERIOD_S_MIN = 0.4;
/** The share of each period that the outage takes. */
const OUTAGE_SHARE = { min: 0.45, max: 0.65 } as const;
/** Only a simulated service waits cheaply. Replicas send heartbeats, and a real seed uses up the budget. */
const COSTLY_TIME_LIMIT_S_MAX = 62;
/** With a shorter period, the next kill would meet a node that is still starting. */
const KILL_PERIOD_S_MIN = 2;
/** Drivers open their connections only once requests have come. */
const WARM_UP_S = 2;
/** The share of the later seeds in which a fault meets the recovery from the outage, and not the outage. */
const IN_RECOVERY_RATIO = 0.25;
const LEADER_RATIO = 0.5;

/** Each field is the `on` of a schedule's line. */
interface Victims {
  /** The nodes that the others wait for. */
  readonly awaited: readonly string[];
  /** Nodes that wait for them, and may leak meanwhile. */
  readonly waiting: readonly string[];
  /** The only nodes that are ever killed, because a restart frees what a node has leaked. May be empty. */
  readonly killable: readonly NodeId[];
}

/** A dependency that calls other nodes has pools of its own, and is not killed. */
function dependencyVictims(draw: Draw): Victims {
  const { calls } = draw.facts;
  const awaited = dependenciesToHit(draw);
  const callers = calls.filter(([from, to]) => awaited.includes(to) && !awaited.includes(from));
  return {
    awaited,
    waiting: callers.length > 0 ? [...new Set(callers.map(([from]) => from))] : ['one'],
    killable: awaited.filter((node) => !calls.some(([from]) => from === node)),
  };
}

/** Any replica may leak, so all kills hit the same one. The nodes of a program on `Env` count as replicas. */
function replicaVictims({ facts, nodes, random }: Draw): Victims {
  const known = nodes.filter((node) => facts.replicas.includes(node));
  const replicas = known.length > 0 ? known : nodes;
  const victim = random.pick(replicas);
  const mayHaveLeader = facts.hasLeader === true || facts.replicas.length === 0;
  return {
    awaited: [mayHaveLeader && random.chance(LEADER_RATIO) ? 'leader' : victim],
    waiting: ['one'],
    killable: replicas.length > 1 ? [victim] : [],
  };
}

function drawVictims(draw: Draw): Victims {
  const { dependencies, replicas } = draw.facts;
  const hitsDependencies = dependencies.length > 0 && (replicas.length === 0 || draw.round % 2 === 0);
  return hitsDependencies ? dependencyVictims(draw) : replicaVictims(draw);
}

/** Where a fault lies in each period, and which nodes it hits. The times are shares of the period. */
interface Placement {
  readonly on: readonly string[];
  readonly begin: number;
  readonly length: number;
}

function placeLaterFault(
  kind: FaultKind,
  outage: number,
  victims: Victims,
  { round, random }: Draw,
): Placement {
  // Clients abandon only the requests that they send during the fault.
  if (kind === 'disconnect') return { on: ['all'], begin: 0, length: outage };
  // The waiting nodes resume after the outage, and find their timeouts and the late replies due at once.
  if (kind === 'pause') return { on: victims.waiting, begin: outage / 2, length: 0.75 * outage };
  const isInRecovery = kind === 'partition' || (round > 0 && random.chance(IN_RECOVERY_RATIO));
  const begin = isInRecovery ? outage + 0.1 * random.unit() : outage * (0.5 + 0.4 * random.unit());
  const on = kind === 'reset' ? victims.awaited : victims.killable;
  return { on, begin, length: Math.max(0.1, outage - begin) };
}

function repeatedFaults(draw: Draw): SeedOptions {
  const { load, possible, facts, nodes, random, isReal } = draw;
  const waitsCheaply = !isReal && facts.dependencies.length > 0 && facts.replicas.length === 0;
  const timeLimitS = Math.min(load.timeLimitS, waitsCheaply ? Infinity : COSTLY_TIME_LIMIT_S_MAX);
  const rate = Math.ceil((load.rate * load.timeLimitS) / timeLimitS);
  const faultsS = timeLimitS - Math.min(WARM_UP_S, timeLimitS / 8);
  const repeat = Math.max(1, Math.min(REPEAT, Math.floor(faultsS / PERIOD_S_MIN)));
  const everyS = Math.floor((100 * faultsS) / repeat) / 100;
  const victims = drawVictims(draw);
  const nemesisOf = (kind: FaultKind): string | undefined => possible.find(ofKind(kind))?.name;
  const mayKill = victims.killable.length > 0 && everyS >= KILL_PERIOD_S_MIN;
  const sequences = SEQUENCES.filter((kinds) =>
    kinds.every((kind) => nemesisOf(kind) !== undefined && (kind !== 'kill' || mayKill)),
  );
  if (sequences.length === 0) return {};
  const [first, ...others] = draw.round === 0 ? sequences[0]! : inTurn(sequences, draw.turn, 'sequence');
  const outage = OUTAGE_SHARE.min + (OUTAGE_SHARE.max - OUTAGE_SHARE.min) * random.unit();
  const entryOf = (kind: FaultKind, { on, begin, length }: Placement) => ({
    fault: nemesisOf(kind)!,
    on,
    atS: Number((timeLimitS - faultsS + begin * everyS).toFixed(3)),
    forS: Number((length * everyS).toFixed(3)),
  });
  const entries = [
    entryOf(first, { on: first === 'kill' ? victims.killable : victims.awaited, begin: 0, length: outage }),
    ...others.map((kind) => entryOf(kind, placeLaterFault(kind, outage, victims, draw))),
  ];
  return {
    ...CLIENTS,
    rate,
    timeLimitS,
    nodes: nodes.length,
    schedule: inlineSchedule(entries, { repeat, everyS }),
  };
}

export const REPEATED_FAULTS_RECIPE: Recipe = {
  name: 'repeated-faults',
  summary: `The same two or three overlapping faults, ${REPEAT} times, while most nodes never restart`,
  finds: 'Leaks that show only when a pool is empty',
  needs: ['process.pause'],
  requires: 'links',
  decides: ['faults', 'timing', 'load'],
  // The periods are 0.4, 1, 3 and 10 s. Only the longer ones expire timeouts, or leave time for a restart.
  loads: [
    { rate: 40, timeLimitS: 10 },
    { rate: 20, timeLimitS: 22 },
    { rate: 8, timeLimitS: 62 },
    { rate: 3, timeLimitS: 202 },
  ],
  weight: 10,
  envWeight: 2,
  cost: 0.7,
  options: repeatedFaults,
};
