/** When the next step of an adaptive run is due. */
import type { ClusterView } from '../../core/context.ts';
import type { Nemesis } from '../../core/faults/nemesis.ts';
import { majorityOf } from '../../core/faults/victims.ts';
import type { Random } from '../../core/random.ts';
import type { Activity } from './activity.ts';
import { isCrash, isDelay } from './kinds.ts';

export interface Wait {
  /** The nemesis interval: about how long the system needs to fail over. */
  readonly intervalNs: number;
  /** The updates that must succeed first, unless the limit passes; 0 to wait for the limit. */
  readonly updates: number;
  readonly limitNs: number;
  /** The further time after them, if the system has just recovered and if it never stopped. */
  readonly recoveredNs: number;
  readonly undisturbedNs: number;
  /** A fault then waits for an update that is in flight, or that has just been acknowledged. */
  readonly moment: 'any' | 'sent' | 'acknowledged';
  readonly latencyRatio: number;
  /** What ends the wait early, with a fault: a trigger, or a line that a node seldom logs. */
  readonly cue: 'none' | 'trigger' | 'log';
}

export const ACTIVE_MAX = 2;
/** A replay starts all operations of an instant before its events, so a fault must come later. */
export const DELAY_NS = 1;

/** The share of the waits that ignore the system's progress, and last at most a restart or an election. */
const BRIEF_RATIOS = { second: 0.7, delay: 0.8, crash: 0.4, other: 0.08 } as const;
const BRIEF_NS = [2e6, 20e6, 150e6, 600e6] as const;
/**
 * The longest wait for progress, in intervals, by the number of active faults. After a heal the system must
 * recover, and a fault before that would only prolong the outage. Under two faults it seldom can.
 */
const LIMITS = [4, 2.5, 1.2] as const;
/** Progress that resumes within this share of the interval was never interrupted. */
const UNDISTURBED_RATIO = 0.15;
/** The longest wait for an update to aim at. */
const MOMENT_NS_MAX = 200e6;
const CUES = ['none', 'none', 'trigger', 'trigger', 'log'] as const;

function briefRatioOf(active: readonly Nemesis[]): number {
  if (active.length >= ACTIVE_MAX) return BRIEF_RATIOS.second;
  return BRIEF_RATIOS[active.some(isDelay) ? 'delay' : active.some(isCrash) ? 'crash' : 'other'];
}

export function drawWait(active: readonly Nemesis[], intervalNs: number, random: Random): Wait {
  const upTo = (ns: number): number => random.int(Math.max(1, Math.round(ns)));
  const isBrief = random.chance(briefRatioOf(active));
  return {
    intervalNs,
    updates: isBrief ? 0 : random.pick([1, 1, 2, 4]),
    limitNs: isBrief
      ? upTo(random.pick(BRIEF_NS))
      : Math.round(LIMITS[Math.min(active.length, ACTIVE_MAX)]! * intervalNs),
    recoveredNs: upTo(random.pick([0, 0.02, 0.1, 0.5]) * intervalNs),
    undisturbedNs: upTo((active.length === 0 ? 0.2 : random.pick([0.3, 0.3, 2])) * intervalNs),
    moment: random.pick(['any', 'sent', 'acknowledged'] as const),
    latencyRatio: random.unit(),
    cue: active.length < ACTIVE_MAX ? random.pick(CUES) : 'none',
  };
}

/** The first fault waits until the system works. */
export function firstWait(intervalNs: number, random: Random): Wait {
  return { ...drawWait([], intervalNs, random), updates: 1, limitNs: LIMITS[0] * intervalNs, cue: 'none' };
}

export function dueNs(wait: Wait, activity: Activity, cluster: ClusterView): number {
  const { faultNs, progressNs, sentNs, acknowledgedNs, latencyNs } = activity;
  const { intervalNs, updates, limitNs, recoveredNs, undisturbedNs, moment, latencyRatio } = wait;
  const doneNs = progressNs[updates - 1];
  if (doneNs === undefined) {
    const up = cluster.nodes.filter(({ state }) => state === 'up').length;
    const isHopeless = updates > 0 && up < majorityOf(cluster.nodes.length);
    return faultNs + (isHopeless ? undisturbedNs : limitNs) + DELAY_NS;
  }
  const isUndisturbed = progressNs[0]! - faultNs < UNDISTURBED_RATIO * intervalNs;
  const readyNs = doneNs + (isUndisturbed ? undisturbedNs : recoveredNs);
  if (moment === 'any') return readyNs + DELAY_NS;
  const eventNs = moment === 'sent' ? sentNs : acknowledgedNs;
  if (eventNs < readyNs) return readyNs + MOMENT_NS_MAX;
  const afterNs = moment === 'sent' ? Math.floor(latencyRatio * latencyNs) : 0;
  return Math.min(eventNs + afterNs + DELAY_NS, readyNs + MOMENT_NS_MAX);
}
