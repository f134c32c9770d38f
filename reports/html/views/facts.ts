/** The scenario with every option resolved, and where the run comes from. */
import {
  delayText,
  delayTotals,
  distinctSettings,
  type HistorySource,
  type RunResult,
  type Scenario,
} from '../../../src/index.ts';
import { durationText } from '../format.ts';

export interface Fact {
  readonly name: string;
  readonly value: string;
}

export function scenarioFacts(scenario: Scenario): Fact[] {
  return factsOf({
    target: scenario.target,
    'planted bug': scenario.bug ?? 'none',
    workload: scenario.workload,
    nemeses: listText(scenario.nemeses, 'none'),
    'nemesis targets': listText(scenario.nemesisTargets, 'all'),
    ...(!scenario.rounds && { 'mean time between faults': `${scenario.nemesisIntervalS} s` }),
    ...roundFacts(scenario),
    deployment: scenario.on,
    nodes: nodesText(scenario),
    'client threads': scenario.concurrency,
    rate: `${scenario.rate} operations/s`,
    'time limit': `${scenario.timeLimitS} s`,
    'recovery period': `${scenario.recoveryS} s`,
    ...(scenario.recoverWithinS !== undefined && { 'recovery bound': `${scenario.recoverWithinS} s` }),
    ...(scenario.failoverBounds && {
      'failover bounds': scenario.failoverBounds
        .map(({ role = 'any node', withinS }) => `${role}: ${withinS} s`)
        .join(', '),
    }),
    'operation timeout': `${scenario.opTimeoutS} s`,
    'operations per key': scenario.opsPerKey,
    'concurrent keys': scenario.keyCount === 0 ? 'workload default' : scenario.keyCount,
    ...(scenario.keyDist === undefined ? {} : { 'key distribution': scenario.keyDist }),
    ...(scenario.maxWritesPerKey === undefined ? {} : { 'maximum writes per key': scenario.maxWritesPerKey }),
    ...(scenario.backlog === undefined ? {} : { backlog: scenario.backlog }),
    'consistency models': listText(scenario.consistencyModels, 'workload default'),
    seed: scenario.seed,
    ...settingFacts(scenario),
  });
}

function roundFacts({ rounds = [] }: Scenario): Record<string, string> {
  const facts = rounds.map(({ recipe, nemeses, nemesisTargets, pace, rate, timeLimitS }, i) => {
    const aim = nemesisTargets.length === 0 ? '' : ` (${nemesisTargets.join(', ')})`;
    const parts = [nemeses.join(', ') + aim, ...(pace ? [`${pace} pace`] : []), `${rate} operations/s`];
    return [`round ${i + 1}`, `${recipe ? `${recipe}: ` : ''}${parts.join('; ')}; ${timeLimitS} s`];
  });
  return Object.fromEntries(facts);
}

/** The target's settings, which the simulator samples for each seed. */
function settingFacts({ settings }: Scenario): Record<string, string> {
  const facts = distinctSettings(settings).map(([name, { value, by }]) => [
    `setting ${name}`,
    `${value}${CHOSEN[by]}`,
  ]);
  return Object.fromEntries(facts);
}

const CHOSEN = { user: ', as given', seed: ', drawn by the seed', target: '' } as const;

/** With hosts of one's own, a log or a graph of theirs is found by their names. */
function nodesText({ nodes, hosts }: Scenario): string {
  const names = hosts?.names.map((name, i) => `n${i + 1} ${name}`);
  return names === undefined ? String(nodes) : names.join(', ');
}

/** Replaces the scenario for an imported history. */
export function sourceFacts({ file, notes }: HistorySource): Fact[] {
  return [{ name: 'history file', value: file }, ...notes.map((value) => ({ name: 'note', value }))];
}

export function provenanceFacts(result: RunResult): Fact[] {
  const { provenance } = result;
  const pace = delayText(delayTotals(result.evidence?.faultDelays));
  return factsOf({
    'began at': provenance.startedAt,
    'wall time': durationText(result.wallMs),
    ...(pace !== undefined && { pace }),
    'trace hash': result.traceHash ?? 'none: the deployment is not deterministic',
    faultline: provenance.faultline,
    'Node.js': provenance.node,
    platform: provenance.platform,
    'git commit': provenance.git ?? 'none',
    'version of result.json': result.version,
  });
}

function factsOf(fields: Readonly<Record<string, unknown>>): Fact[] {
  return Object.entries(fields).map(([name, value]) => ({ name, value: String(value) }));
}

function listText(words: readonly string[], none: string): string {
  return words.length === 0 ? none : words.join(', ');
}
