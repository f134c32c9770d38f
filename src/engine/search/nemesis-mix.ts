/**
 * Chooses the nemeses of a guided seed. Each nemesis keeps a fault active about half of the time. Under many
 * kinds of outage at once the system is mostly down, and a system that does nothing shows no anomaly. Faults
 * that only distort time leave it running and widen its races, so they are added independently. So are
 * membership changes, whose bugs need an outage in the middle of one.
 */

import type { Capability } from '../../core/cluster.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { Random } from '../../core/random.ts';
import { isCrash, isPartition } from '../../run/adaptive/kinds.ts';
import { rivalOf } from '../../run/resolve/resolve-faults.ts';
import { inTurn } from './in-turn.ts';
import type { Choice } from './strategies.ts';

const OUTAGE_COUNTS = [1, 1, 1, 1, 2, 2, 2, 3, 5];
/** Partitions and crashes expose the most bugs. Other outages have the weight 1. */
const OUTAGE_WEIGHTS: Partial<Record<Capability, number>> = {
  'net.partition': 7,
  'process.kill': 3,
  'disk.power-failure': 4,
  'process.pause': 2,
  'process.stop': 2,
  'pod.delete': 2,
  'pod.rollout': 2,
  'net.reset': 4,
  'net.drop': 2,
  'client.disconnect': 2,
};
/** The share of the seeds that have each distortion. */
const DISTORTION_RATIOS: Partial<Record<Capability, number>> = {
  'clock.skew': 0.5,
  'net.shape': 0.4,
  'disk.slow': 0.25,
  membership: 0.3,
};

const CORES: readonly (readonly Capability[])[] = [
  ['net.partition'],
  ['net.partition', 'process.kill'],
  ['net.partition', 'disk.power-failure'],
  ['net.partition', 'disk.power-failure'],
  ['process.kill', 'disk.power-failure'],
];

/** Each joins the core in one of this many adaptive seeds. The rest share one place. */
const COMPANY_EVERY: Partial<Record<Capability, number>> = {
  'net.shape': 2,
  'clock.skew': 2,
  'process.pause': 3,
  'disk.crash-point': 3,
};

const STALLS = ['process.pause', 'net.partition'] as const satisfies readonly Capability[];

/** By the first capability that it needs; any others are auxiliary. */
function lookUp(table: Partial<Record<Capability, number>>, { needs }: Nemesis): number | undefined {
  return needs[0] === undefined ? undefined : table[needs[0]];
}

/** One fault that holds a node up and lets it keep its memory, so that it resumes with stale beliefs. */
export function stallNemeses(possible: readonly Nemesis[], random: Random): readonly Nemesis[] {
  const stalls = possible.filter(({ needs }) => STALLS.some((each) => each === needs[0]));
  return stalls.length > 0 ? [random.pick(stalls)] : mixNemeses(possible, random);
}

/** A partition, which leaves both of its sides running until their timeouts expire. */
export function cutNemeses(possible: readonly Nemesis[], random: Random): readonly Nemesis[] {
  return possible.some(isPartition) ? possible.filter(isPartition) : stallNemeses(possible, random);
}

/**
 * An adaptive run takes its nemeses one or two at a time, so it can have several. Most have a partition and a
 * crash, and each of the other nemeses joins them in turn, which covers the pairs.
 */
export function adaptiveNemeses(
  possible: readonly Nemesis[],
  { turn, isEarly }: Choice,
  random: Random,
): readonly Nemesis[] {
  const needing = (capability: Capability) => possible.filter(({ needs }) => needs[0] === capability);
  const core = inTurn(CORES, turn, 'core').flatMap(needing);
  const others = possible.filter((each) => !isPartition(each) && !isCrash(each));
  const rest = others.filter((each) => lookUp(COMPANY_EVERY, each) === undefined);
  const company = others.filter((each) => {
    const turns = Array.from({ length: lookUp(COMPANY_EVERY, each) ?? 0 }, (_, i) => i === 0);
    return turns.length > 0 && inTurn(turns, turn, each.name);
  });
  const guests = rest.length === 0 || isEarly ? [] : [inTurn(rest, turn, 'guest')];
  const chosen = [...core, ...company, ...guests];
  return chosen.length > 0 ? chosen : mixNemeses(possible, random);
}

export function mixNemeses(possible: readonly Nemesis[], random: Random): readonly Nemesis[] {
  const tickets = possible
    .filter((nemesis) => lookUp(DISTORTION_RATIOS, nemesis) === undefined)
    .flatMap((nemesis) => Array<Nemesis>(lookUp(OUTAGE_WEIGHTS, nemesis) ?? 1).fill(nemesis));
  const outages = [...new Set(random.shuffle(tickets))].slice(0, random.pick(OUTAGE_COUNTS));
  const distortions = possible.filter((nemesis) => random.chance(lookUp(DISTORTION_RATIOS, nemesis) ?? 0));
  const chosen: Nemesis[] = [];
  for (const nemesis of [...outages, ...distortions])
    if (!chosen.some((each) => rivalOf(each, [nemesis]) ?? rivalOf(nemesis, [each]))) chosen.push(nemesis);
  return chosen.length > 0 ? chosen : [random.pick(possible)];
}
