/** Generates docs/reference/catalog.md from the plug-ins' declarations; run `npm run docs`. */

import { Catalog } from '../../src/catalog.ts';
import type { Nemesis } from '../../src/core/faults/nemesis.ts';
import { type Setting, type SettingValue, settingDefault } from '../../src/core/setting.ts';
import type { CheckerPlugin } from '../../src/core/verdict/checker.ts';
import type { Workload } from '../../src/core/workload.ts';
import type { Deployment } from '../../src/deployments/deployment.ts';
import type { AnyTarget } from '../../src/target/server-target.ts';
import type { Bug } from '../../src/target/target.ts';

const HEAD = `# Catalog

All that \`faultline list\` knows, generated from the plug-ins' own declarations by \`npm run docs\`.
`;

export async function catalogPage(catalog = new Catalog()): Promise<string> {
  const targets = catalog.names('target').map(async (name) => {
    const found = await catalog.find('target', name);
    const bugs = catalog.bugNames(found).map(async (bug) => (await catalog.findBug(found, bug)).plugin);
    return targetPart(found.plugin, await Promise.all(bugs));
  });
  const servers = (await catalog.all('server')).map((server) => targetPart(server, []));
  const sections = [
    section('Targets', await Promise.all(targets)),
    section('Servers of others', servers),
    section('Workloads', (await catalog.all('workload')).map(workloadPart)),
    section('Nemeses', (await catalog.all('nemesis')).map(nemesisPart)),
    section('Checkers', (await catalog.all('checker')).map(checkerPart)),
    section('Deployments', (await catalog.all('deployment')).map(deploymentPart)),
  ];
  return `${[HEAD, ...sections].join('\n').trimEnd()}\n`;
}

const SETTING_COLUMNS = ['Setting', 'Meaning', 'Default', 'Values in the simulator'];

function section(title: string, parts: readonly string[]): string {
  return [`## ${title}\n`, ...parts].join('\n');
}

function nameCell(name: string, { formerName }: { readonly formerName?: string }): string {
  return code(name) + (formerName === undefined ? '' : ` (deprecated alias: ${code(formerName)})`);
}

function sampledCell(sampled: NonNullable<Setting['sampled']>): string {
  const distinct = (values: readonly SettingValue[]): string => [...new Set(values)].join(', ');
  if (Array.isArray(sampled)) return distinct(sampled);
  return Object.entries(sampled)
    .map(([workload, values]) => `${code(workload)}: ${distinct(values)}`)
    .join('; ');
}

function targetPart(target: AnyTarget, bugs: readonly Bug[]): string {
  const { name, summary, clients, nodeCount, settings = {} } = target;
  const served = Object.keys(clients).map(code).join(', ');
  const rows = bugs.map((bug) => [nameCell(bug.name, bug), bug.summary, code(bug.caughtBy), bug.incident]);
  const tuning = Object.entries(settings).map(([key, setting]) => {
    const value = settingDefault(key, setting);
    const { doc, sampled = [value] } = setting;
    return [
      nameCell(key, setting),
      setting.retired ? `retired, without effect: ${doc}` : doc,
      String(value),
      sampledCell(sampled),
    ];
  });
  return [
    `### ${name}\n`,
    `${sentence(summary)} Workloads: ${served}. Nodes: ${nodeCount} by default.`,
    ...(tuning.length === 0 ? [] : [table(SETTING_COLUMNS, tuning)]),
    table(['Bug', 'What is wrong', 'Caught by', 'The incident behind it'], rows),
  ].join('\n');
}

function workloadPart({ name, summary, operations }: Workload): string {
  const rows = operations.map(({ f, takes, gives, doc }) => [code(f), takes, gives, doc]);
  return `### ${name}\n\n${sentence(summary)}\n${table(['Operation', 'Takes', 'Gives', 'Meaning'], rows)}`;
}

function nemesisPart({ name, summary, needs, targets, parameters = {} }: Nemesis): string {
  const rows = Object.entries(targets).map(([word, meaning]) => [code(word), meaning]);
  const head = `${sentence(summary)} Needs ${needs.map(code).join(', ')}.`;
  const options = Object.entries(parameters).map(([key, { alias, unit, choices, doc }]) => [
    [alias ?? [], key].flat().map(code).join(', '),
    choices?.map(code).join(', ') ?? unit,
    doc,
  ]);
  const tables = table(['Target word', 'Meaning'], rows) + table(['Option', 'Takes', 'Meaning'], options);
  return `### ${name}\n\n${head}\n${tables}`;
}

function checkerPart({ name, summary, anomalies }: CheckerPlugin): string {
  const rows = Object.entries(anomalies).map(([type, meaning]) => [code(type), meaning]);
  return `### ${name}\n\n${sentence(summary)}\n${table(['Anomaly', 'Meaning'], rows)}`;
}

function deploymentPart({ name, summary, capabilities }: Deployment): string {
  return `### ${name}\n\n${sentence(summary)} Can do ${capabilities.map(code).join(', ')}.\n`;
}

function code(text: string): string {
  return `\`${text}\``;
}

function sentence(text: string): string {
  const upper = text.slice(0, 1).toUpperCase() + text.slice(1);
  return /[.!?]$/.test(upper) ? upper : `${upper}.`;
}

/** Preceded by a blank line; empty if there are no rows. */
function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return ['', line(head), line(head.map(() => '---')), ...rows.map(line), ''].join('\n');
}
