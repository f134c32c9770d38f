/**
 * Clients go away in the middle of their requests, as when a user closes a tab. The server must release what
 * it held for them. Each such operation is `info`.
 */
import {
  aboutEvery,
  type Context,
  type FaultValue,
  flipFlop,
  type Invocation,
  type Nemesis,
  type NemesisOptions,
  selectorsFrom,
  servingView,
  VICTIMS,
  victims,
} from '../src/index.ts';

const BEGIN = 'start-disconnect';
const END: Invocation = { f: 'stop-disconnect', value: { nodes: [] } };
const RATIOS = [0.2, 0.5, 1] as const;

function begin(options: NemesisOptions) {
  return ({ cluster, random }: Context): Invocation => {
    const target = random.pick(selectorsFrom(options.targets, VICTIMS));
    const nodes = victims(target, servingView(cluster, options), random);
    const requestRatio = options.parameters?.requestRatio ?? random.pick(RATIOS);
    return { f: BEGIN, value: { nodes, target, requestRatio } };
  };
}

const disconnect: Nemesis = {
  name: 'disconnect',
  summary: 'makes the clients of some nodes disconnect in mid-request',
  needs: ['client.disconnect'],
  faults: [{ begin: BEGIN, end: END.f, kind: 'disconnect' }],
  endsTogether: true,
  targets: VICTIMS,
  parameters: {
    requestRatio: {
      unit: 'ratio',
      alias: 'requests',
      min: 0,
      max: 1,
      doc: 'share of the requests that clients try to abandon',
    },
  },

  generator: (options) =>
    aboutEvery(
      options.intervalMs,
      flipFlop(begin(options), () => END),
    ),
  finalGenerator: () => END,

  invoke(op, _cluster, clients) {
    if (op.f === END.f) return clients!.stopDisconnects();
    const { nodes, requestRatio } = op.value as FaultValue & { readonly requestRatio: number };
    return clients!.disconnect(nodes, requestRatio);
  },
};

export default disconnect;
