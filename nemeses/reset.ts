/**
 * Resets TCP connections between live programs, as a load balancer does when it reloads. Both ends notice at
 * once and can reconnect, but neither knows which of its last messages arrived.
 */
import {
  CONNECTION_AIM,
  type Context,
  chooseConnections,
  FAULT_VARIANTS,
  flipFlop,
  type Invocation,
  LINK_PARAMETERS,
  type LinksValue,
  linksIn,
  type Nemesis,
  type NemesisOptions,
  type Random,
  selectorsFrom,
  spaced,
} from '../src/index.ts';

const KINDS: Readonly<Record<string, string>> = {
  'reset-now': 'established connections are reset at once',
  'reset-responses': 'connections are reset after a request was processed, and before its response',
};
const END: Invocation = { f: 'stop-reset', value: { nodes: [] } };

/** A reset is over at once, and every retry fails while responses are reset, so most faults are brief. */
const BRIEF_NS = 300_000_000;
const BRIEF_RATIO = 0.7;

function begin(options: NemesisOptions) {
  // A scheduled reset happens at its time, unless the schedule asks for one that waits.
  const isImmediate = options.isScheduled && !options.targets.includes('reset-responses');
  return (context: Context): Invocation => ({
    f: context.random.pick(isImmediate ? ['reset-now'] : selectorsFrom(options.targets, KINDS)),
    value: chooseConnections(options, context),
  });
}

function gapNs(meanNs: number) {
  return (random: Random, { f }: Invocation): number => {
    const isBrief = f === 'reset-now' || (f === 'reset-responses' && random.chance(BRIEF_RATIO));
    return random.int(isBrief ? Math.min(BRIEF_NS, 2 * meanNs) : 2 * meanNs);
  };
}

const reset: Nemesis = {
  ...CONNECTION_AIM,
  name: 'reset',
  summary: 'resets TCP connections, at once or between a request and its response',
  needs: ['net.reset'],
  faults: FAULT_VARIANTS.reset.map((variant) => ({
    begin: `reset-${variant}`,
    end: END.f,
    kind: 'reset',
    variant,
  })),
  targets: { ...CONNECTION_AIM.targets, ...KINDS },
  parameters: LINK_PARAMETERS,

  generator(options) {
    const meanNs = Math.round(options.intervalMs * 1e6);
    return spaced(
      { firstNs: meanNs, gapNs: gapNs(meanNs) },
      flipFlop(begin(options), () => END),
    );
  },
  finalGenerator: () => END,

  invoke(op, cluster) {
    const connections = cluster.faults.connections!;
    if (op.f === END.f) return connections.stopResets();
    const links = linksIn(op.value as LinksValue);
    return op.f === 'reset-now' ? connections.reset(links) : connections.resetResponses(links);
  },
};

export default reset;
