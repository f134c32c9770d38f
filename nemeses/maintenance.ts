/**
 * Runs the tasks that a cluster declares, such as a snapshot, a compaction or a leadership transfer. A task
 * runs in the background, so other faults can hit its node meanwhile. It may then fail, which is no anomaly.
 */
import {
  aboutEvery,
  type Context,
  concat,
  cycle,
  healAll,
  type Nemesis,
  type NemesisOptions,
  type NodeId,
  once,
  selectorsFrom,
  unknownName,
  VICTIMS,
  victims,
} from '../src/index.ts';

const PAIR = { begin: 'start-maintenance', end: 'finish-maintenance', kind: 'maintenance' } as const;
/** An operator maintains one node at a time: a defragmentation, for example, blocks its node. */
const SELECTORS = { one: VICTIMS.one!, leader: VICTIMS.leader!, follower: VICTIMS.follower! } as const;

interface TaskValue {
  readonly nodes: readonly NodeId[];
  readonly task: string;
  readonly progress?: number;
}

function someTask(
  { targets, parameters, declared }: NemesisOptions,
  { cluster, random }: Context,
): TaskValue {
  const members = cluster.nodes.filter(({ id }) => declared?.members.includes(id) ?? true);
  const nodes = victims(random.pick(selectorsFrom(targets, SELECTORS)), { nodes: members }, random);
  return { nodes, task: random.pick(namedTasks(parameters) ?? declared?.tasks ?? ['']) };
}

function namedTasks(parameters: NemesisOptions['parameters']): string[] | undefined {
  return parameters?.task?.toString().split('+');
}

const maintenance: Nemesis = {
  name: 'maintenance',
  summary: 'runs the maintenance tasks that the target declares, such as a snapshot or a compaction',
  needs: ['maintenance'],
  faults: [PAIR],
  // A task may be waiting for a node that another fault holds up.
  endsLast: true,
  targets: SELECTORS,
  parameters: { task: { unit: 'text', doc: 'the tasks to choose from, joined by `+`; by default, all' } },
  settings: { progress: 'how long other faults wait for the task, as a share of its rehearsed duration' },
  problemWith(parameters, declared) {
    const known = declared?.tasks ?? [];
    const unknown = namedTasks(parameters)?.find((task) => !known.includes(task));
    return unknown === undefined ? undefined : unknownName('task', unknown, known);
  },
  generator(options) {
    const start = once((context: Context) => ({ f: PAIR.begin, value: someTask(options, context) }));
    return aboutEvery(options.intervalMs, cycle(concat(start, healAll(PAIR.end))));
  },
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, { faults }) {
    const { nodes, task, progress = 0 } = op.value as TaskValue;
    return op.f === PAIR.begin
      ? faults.maintenance!.start(nodes, task, progress)
      : faults.maintenance!.finish(nodes);
  },
};

export default maintenance;
