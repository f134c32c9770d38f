/** The console lines that only a Maelstrom run has. */
import type { RunResult } from '../core/verdict/run-result.ts';
import { EXIT } from '../core/verdict/verdict.ts';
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

/** By checker and anomaly: real bugs with which a node passes in Maelstrom. */
const UNCHECKED: Readonly<Record<string, string>> = {
  'set-full duplicated': 'a read must list each element once',
  'set-full unexpected': 'a read must list only elements that were added',
  'rw-register garbage-read': 'a read must return a written value, or null for an absent key',
};

/** Tells a user whose node passes in Maelstrom why it does not pass here. */
export function stricterCheckLines({ results }: RunResult): string[] {
  const found = new Set(
    results.flatMap(({ checker, anomalies }) => anomalies.map(({ type }) => `${checker} ${type}`)),
  );
  const named = (name: string) => results.find(({ checker }) => checker === name);
  const errors = (named('unhandled-exceptions')?.stats?.groups ?? []) as readonly { error: string }[];
  const unchecked = [...found].flatMap((each) => UNCHECKED[each] ?? []);
  if (errors.some(({ error }) => error.includes('does not repeat the micro-operations')))
    unchecked.push('txn_ok must repeat every micro-operation of the request');
  const notes = unchecked.map((rule) => `Maelstrom does not check this: ${rule}.`);
  if (found.has('convergence lost-element') && !found.has('set-full lost'))
    notes.push('Maelstrom checks only the last of the final reads, so it finds this in some runs only.');
  const cycles = named('rw-register')?.anomalies ?? [];
  if (cycles.length > 0 && cycles.every(({ type }) => /-(process|realtime)$/.test(type)))
    notes.push(
      'Maelstrom may miss this: it does not infer the order of writes from process or real-time order.',
    );
  return notes.map((note) => labelled('note', note));
}

/** The words with which Maelstrom ends, which scripts search for. */
export function closingLine(exitCode: number): string {
  if (exitCode === EXIT.valid) return 'Everything looks good!';
  return exitCode === EXIT.invalid ? 'Analysis invalid!' : 'The result is unknown.';
}
