/** The console lines that only a Maelstrom run has. */
import type { RunResult } from '../core/run-result.ts';
import { grouped, labelled } from './format.ts';

/** How long elements took to reach all reads; nothing unless the workload is a set. */
export function stableLatencyLines({ results }: RunResult): string[] {
  const stats = results.find(({ checker }) => checker === 'set-full')?.stats;
  const quantiles = stats?.stableLatencyMs as Readonly<Record<string, number>> | null | undefined;
  if (quantiles === null || quantiles === undefined) return [];
  const names = { p50: 'median', p95: 'p95', p99: 'p99', max: 'max' };
  const parts = Object.entries(names).map(([field, name]) => `${name} ${grouped(quantiles[field]!)} ms`);
  return [labelled('latency', `until stable: ${parts.join(', ')}`)];
}
