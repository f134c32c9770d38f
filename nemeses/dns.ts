/**
 * Makes the name lookups of nodes fail. Connections that are open stay open, so a node feels it only when it
 * connects by name: combine it with `reset` or `kill`.
 */
import {
  aboutEvery,
  type Context,
  type DnsFailure,
  type FaultValue,
  flipFlop,
  healAll,
  type Invocation,
  type Nemesis,
  type NemesisOptions,
  selectorsFrom,
  VICTIMS,
  victims,
} from '../src/index.ts';

const FAILURES: Readonly<Record<DnsFailure, string>> = {
  servfail: 'the resolver reports a temporary failure (EAI_AGAIN)',
  nxdomain: 'the resolver denies that the name exists (ENOTFOUND)',
  timeout: 'the resolver does not respond',
};
const END = 'stop-dns';

function begin({ targets }: NemesisOptions) {
  return ({ cluster, random }: Context): Invocation => {
    const target = random.pick(selectorsFrom(targets, VICTIMS));
    const nodes = victims(target, cluster, random);
    return { f: random.pick(selectorsFrom(targets, FAILURES)), value: { nodes, target } };
  };
}

function end({ cluster }: Context): Invocation {
  return { f: END, value: { nodes: cluster.nodes.map(({ id }) => id) } };
}

const dns: Nemesis = {
  name: 'dns',
  summary: 'makes the name lookups of nodes fail or time out',
  needs: ['net.dns'],
  // Many systems connect by address, or look a name up only once.
  isOptIn: true,
  faults: Object.keys(FAILURES).map((failure) => ({ begin: failure, end: END, kind: 'dns' })),
  targets: { ...VICTIMS, ...FAILURES },

  triggered: () => ({}),
  generator: (options) => aboutEvery(options.intervalMs, flipFlop(begin(options), end)),
  finalGenerator: () => healAll(END),

  invoke(op, cluster) {
    const { nodes } = op.value as FaultValue;
    const faults = cluster.faults.dns!;
    return op.f === END ? faults.heal(nodes) : faults.fail(nodes, op.f as DnsFailure);
  },
};

export default dns;
