/** The settings of a Maelstrom target. `faultline maelstrom test` has an option of the same name for each. */
import { BadInputError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { Setting, Settings } from '../../core/setting.ts';
import { isClient } from '../../target/maelstrom/message.ts';
import { SERVICES } from './services.ts';
import { TOPOLOGY_NAMES } from './topology.ts';

export const MAELSTROM_SETTINGS = {
  latency: {
    doc: 'Mean delay of messages between nodes and services, in milliseconds',
    default: 0,
    unit: 'ms',
  },
  'latency-dist': {
    doc: 'Distribution of the delay',
    default: 'constant',
    choices: ['constant', 'uniform', 'exponential'],
  },
  loss: { doc: 'Fraction of the messages between nodes that are lost', default: 0 },
  duplication: { doc: 'Fraction of the messages between nodes that are delivered twice', default: 0 },
  topology: { doc: 'Neighbours that broadcast nodes are given', default: 'grid', choices: TOPOLOGY_NAMES },
  'max-txn-length': { doc: 'Most micro-operations in a transaction', default: 4, min: 1 },
  availability: { doc: 'Least fraction of operations that must succeed', default: 0 },
  'max-msgs-per-op': { doc: 'Most messages between servers per operation; 0 for no limit', default: 0 },
  'max-median-latency': {
    doc: 'Limit on the median stable latency, in milliseconds; 0 for none',
    default: 0,
    unit: 'ms',
  },
  'max-latency': {
    doc: 'Limit on the greatest stable latency, in milliseconds; 0 for none',
    default: 0,
    unit: 'ms',
  },
  'init-timeout': { doc: 'Seconds for a node to reply to init', default: 10, min: 0.1, unit: 's' },
  'node-names': { doc: 'Names of the nodes, separated by spaces; empty for n0, n1, …', default: '' },
  'log-net': {
    doc: 'Messages to write to the log "net"',
    default: 'none',
    choices: ['none', 'send', 'recv', 'both'],
  },
} as const satisfies Readonly<Record<string, Setting>>;

const FRACTIONS = ['loss', 'duplication', 'availability'] as const;
const NODE_NAME = /^\w[\w.-]{0,39}$/;

/** Validates what a `Setting` cannot declare. Throws `BadInputError`. */
export function checkSettings(settings: Settings, workload: string): void {
  const excessive = FRACTIONS.find((name) => Number(settings[name]) > 1);
  if (excessive !== undefined)
    throw new BadInputError(
      'bad-option',
      `${excessive} is a fraction from 0 to 1, not ${settings[excessive]}`,
    );
  const unmeasured = ['max-median-latency', 'max-latency'].find((name) => Number(settings[name]) > 0);
  if (unmeasured !== undefined && workload !== 'broadcast' && workload !== 'g-set')
    throw new BadInputError('bad-option', `${unmeasured} applies to broadcast and g-set, not to ${workload}`);
}

/** The first `count` of the given names, or `n0`, `n1`, … Throws `BadInputError` for an unusable name. */
export function maelstromNodes(count: number, settings: Settings = {}): NodeId[] {
  const names: string[] = String(settings['node-names'] ?? '').match(/\S+/g) ?? [];
  if (names.length === 0) return Array.from({ length: count }, (_, i) => `n${i}`);
  for (const [i, name] of names.entries()) {
    const problem = nameProblem(name) ?? (names.indexOf(name) < i ? 'is given twice' : undefined);
    if (problem !== undefined)
      throw new BadInputError('bad-option', `the node name ${JSON.stringify(name)} ${problem}`);
  }
  return names.slice(0, count);
}

function nameProblem(name: string): string | undefined {
  if (!NODE_NAME.test(name)) return 'must be at most 40 letters, digits, dots, dashes and underscores';
  if (isClient(name)) return 'starts with "c", as only the names of clients may';
  return Object.hasOwn(SERVICES, name) || name === 'net' ? 'is reserved' : undefined;
}
