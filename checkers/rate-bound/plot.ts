/** Plots grants against the limit over time, for the most requested limiter. */
import { type History, MS_PER_S, NONE, type Plot } from '../../src/index.ts';
import { PerSecond } from '../lib/per-second.ts';
import type { Bound, Limiter } from './bound.ts';

const QUOTA_MS = 60_000;

export function plotOf(history: History, all: readonly Limiter[]): Plot {
  const total = ({ requests, bound }: Limiter) =>
    isQuota(bound) ? 0 : requests.asked.reduce((sum, permits) => sum + permits, 0);
  const { requests, bound } = all.reduce((most, each) => (total(each) > total(most) ? each : most));
  const granted = new PerSecond(history);
  requests.complete.forEach((completion, i) => {
    if (completion !== NONE) granted.add(history.timeNsAt(completion), requests.granted[i]!);
  });
  const of =
    requests.key === undefined ? '' : ` of ${typeof requests.key === 'number' ? 'key ' : ''}${requests.key}`;
  return {
    title: `Permits${of} per second: granted, and the limit`,
    unit: '/s',
    lines: [granted.line('granted'), { name: 'sustained limit', points: [[0, rateOf(bound)]] }],
  };
}

/** A bound whose period outlasts the run has no visible rate. */
function isQuota(bound: Bound): boolean {
  return bound.kind === 'window' && bound.windowMs > QUOTA_MS;
}

function rateOf(bound: Bound): number {
  return bound.kind === 'bucket' ? bound.ratePerS : (MS_PER_S * bound.limit) / bound.windowMs;
}
