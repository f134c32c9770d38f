/**
 * Chooses the nemeses of a guided seed. Each nemesis keeps a fault active about half of the time. Under many
 * kinds of outage at once the system is mostly down, and a system that does nothing shows no anomaly. Faults
 * that only distort time leave it running and widen its races, so they are added independently. So are
 * membership changes and maintenance, whose bugs need an outage in the middle of one.
 */

import type { FaultKind } from '../../core/faults/fault-kind.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import type { Random } from '../../core/random.ts';
import { isCrash, isPartition, nemesisKind, ofKind } from '../../run/adaptive/kinds.ts';
import { rivalOf } from '../../run/resolve/resolve-faults.ts';
import { inTurn } from './in-turn.ts';

const OUTAGE_COUNTS = [1, 1, 1, 1, 2, 2, 2, 3, 5];
/** Partitions and crashes expose the most bugs. Other outages have the weight 1. */
const OUTAGE_WEIGHTS: Partial<Record<FaultKind, number>> = {
  partition: 7,
  kill: 3,
  power: 4,
  pause: 2,
  restart: 2,
  'pod-delete': 2,
  rollout: 2,
  reset: 4,
  drop: 2,
  disconnect: 2,
};
/** The share of the seeds that have each distortion. */
const DISTORTION_RATIOS: Partial<Record<FaultKind, number>> = {
  clock: 0.5,
  packet: 0.4,
  'disk-slow': 0.25,
  membership: 0.3,
  maintenance: 0.3,
};

/** Each joins the core in one of this many adaptive seeds. The rest share one place. */
const COMPANY_EVERY: Partial<Record<FaultKind, number>> = {
  packet: 2,
  clock: 2,
  pause: 3,
  'crash-point': 3,
};

function lookUp(table: Partial<Record<FaultKind, number>>, nemesis: Nemesis): number | undefined {
  const kind = nemesisKind(nemesis);
  return kind === undefined ? undefined : table[kind];
}

/** One fault that holds a node up and lets it keep its memory, so that it resumes with stale beliefs. */
export function stallNemeses(possible: readonly Nemesis[], random: Random): readonly Nemesis[] {
  const stalls = possible.filter(ofKind('pause', 'partition'));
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
  { core: kinds, turn, hasGuest }: { core: readonly FaultKind[]; turn: number; hasGuest: boolean },
  random: Random,
): readonly Nemesis[] {
  const core = kinds.flatMap((kind) => possible.filter(ofKind(kind)));
  const others = possible.filter((each) => !isPartition(each) && !isCrash(each) && !core.includes(each));
  const rest = others.filter((each) => lookUp(COMPANY_EVERY, each) === undefined);
  const company = others.filter((each) => {
    const turns = Array.from({ length: lookUp(COMPANY_EVERY, each) ?? 0 }, (_, i) => i === 0);
    return turns.length > 0 && inTurn(turns, turn, `${kinds} ${nemesisKind(each)}`);
  });
  const guests = rest.length === 0 || !hasGuest ? [] : [inTurn(rest, turn, `${kinds} guest`)];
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
