/** The command that reproduces a run, with every option that differs from its default. */

import { quoted } from '../core/escaping/shell-word.ts';
import type { Hosts } from '../core/hosts.ts';
import type { Scenario } from '../core/scenario.ts';
import { distinctSettings } from '../core/setting.ts';
import { formatRecoveryPeriod } from './resolve/earlier-recoveries.ts';
import { optionsInUse } from './resolve/fault-parameters.ts';
import { DEFAULTS, defaultIntervalS, defaultRecoveryS } from './resolve.ts';
import { roundsText } from './rounds-text.ts';

/** A command line for a shell. */
export function reproduceCommand(scenario: Scenario): string {
  if (scenario.transfer !== undefined) return transferCommand(scenario, scenario.transfer);
  if (scenario.file !== undefined)
    return ['npx', '--no-install', 'faultline', 'test', quoted(scenario.file)].join(' ');
  const words = ['npx', '--no-install', 'faultline', 'test', scenario.target];
  const option = (name: string, value: string | number, fallback?: string | number) => {
    if (value !== fallback && value !== '') words.push(`--${name}`, String(value));
  };
  option('workload', scenario.workload);
  option('nemesis', (scenario.schedule ?? scenario.rounds) === undefined ? scenario.nemeses.join(',') : '');
  option('nemesis-targets', scenario.nemesisTargets.join(','));
  option('nemesis-option', pairs(optionsInUse(scenario)));
  option('nemesis-interval', scenario.nemesisIntervalS, defaultIntervalS(scenario.nemeses));
  if (scenario.quiet !== undefined)
    option('fault-free-period', `${scenario.quiet.lengthS}/${scenario.quiet.everyS}`);
  if (scenario.rotates === true) words.push('--rotate');
  option('pace', scenario.pace ?? '');
  option('trigger', scenario.triggers?.join(',') ?? '');
  option('schedule', scenario.schedule?.file ?? '');
  option('rounds', scenario.rounds ? roundsText(scenario.rounds) : '');
  option('prepare-for', scenario.preparedFor?.join(',') ?? '');
  option('bug', scenario.bug ?? '');
  option('set', givenSettings(scenario).join(','));
  option('on', scenario.on, scenario.isRealByDefault ? undefined : DEFAULTS.on);
  option('nodes', scenario.hosts?.names.join(',') ?? scenario.nodes);
  option('concurrency', scenario.concurrency);
  option('rate', scenario.rate);
  if (scenario.fitsRate === true) words.push('--fit-rate');
  option('time-limit', scenario.rounds ? '' : scenario.timeLimitS, DEFAULTS.timeLimitS);
  option('op-limit', scenario.opLimit ?? '');
  option('recovery', scenario.recoveryS, defaultRecoveryS(scenario.recoverWithinS));
  option('recover-within', scenario.recoverWithinS ?? '');
  option('recovery-rate', scenario.recoveryRate ?? '');
  option('earlier-recovery', (scenario.earlierRecoveries ?? []).map(formatRecoveryPeriod).join(','));
  if (scenario.shortRecovery === true) words.push('--short-recovery');
  option('load-delay', scenario.loadDelayS ?? '');
  option('op-timeout', scenario.opTimeoutS, DEFAULTS.opTimeoutS);
  option('start-timeout', scenario.startTimeoutS ?? '');
  if (scenario.testsFirstStart === true) words.push('--test-first-start');
  option('ops-per-key', scenario.opsPerKey, DEFAULTS.opsPerKey);
  option('key-count', scenario.keyCount, DEFAULTS.keyCount);
  option('key-dist', scenario.keyDist ?? '');
  option('max-writes-per-key', scenario.maxWritesPerKey ?? '');
  option('backlog', scenario.backlog ?? '');
  if (scenario.smallCounters === true) words.push('--small-counters');
  option('consistency-models', scenario.consistencyModels.join(','));
  option('also-check', scenario.extraCheckers?.join(',') ?? '');
  option('checker-option', pairs(scenario.checkerOptions ?? {}));
  if (scenario.invariants === false) words.push('--no-invariants');
  option('seed', scenario.seed);
  option('branch', (scenario.forks ?? []).map(({ atNs, seed }) => `${atNs / 1e9}:${seed}`).join(','));
  return [...words, ...clusterWords(scenario), ...hostWords(scenario.hosts)].map(quoted).join(' ');
}

function transferCommand(scenario: Scenario, { source, form }: NonNullable<Scenario['transfer']>): string {
  const { on, hosts, startTimeoutS } = scenario;
  const options = { on, form, nodes: hosts?.names.join(','), 'start-timeout': startTimeoutS?.toString() };
  const words = [source, ...optionWords(options), ...clusterWords(scenario), ...hostWords(hosts)];
  return `npx --no-install faultline replay ${words.map(quoted).join(' ')}`;
}

function optionWords(options: Readonly<Record<string, string | undefined>>): string[] {
  return Object.entries(options).flatMap(([name, value]) => (value ? [`--${name}`, value] : []));
}

function clusterWords({ kubernetes }: Scenario): string[] {
  return optionWords({
    context: kubernetes?.context,
    'agent-image': kubernetes?.agentImage,
    'namespace-labels': pairs(kubernetes?.namespaceLabels ?? {}),
  });
}

function pairs(options: Readonly<Record<string, unknown>>): string {
  return Object.entries(options)
    .map((pair) => pair.join('='))
    .join(',');
}

/** Sampled settings are omitted: the seed samples them again. */
function givenSettings({ settings }: Scenario): string[] {
  const given = distinctSettings(settings).filter(([, { by }]) => by === 'user');
  return given.map(([name, { value }]) => `${name}=${value}`);
}

/** The SSH options. A password is not stored, and must be given again. */
function hostWords(hosts: Hosts | undefined): string[] {
  const { username, privateKey, jumpHost, sudo, knownHosts, trustAnyone } = hosts ?? {};
  const valued = {
    username,
    'ssh-private-key': privateKey,
    'jump-host': jumpHost,
    'known-hosts': knownHosts,
  };
  const flags = { sudo, 'no-strict-host-key-checking': trustAnyone };
  return [
    ...optionWords(valued),
    ...Object.entries(flags).flatMap(([name, isGiven]) => (isGiven === true ? [`--${name}`] : [])),
  ];
}
