/**
 * A node is down behind a proxy, such as a load balancer, a sidecar or a published Docker port. Its callers
 * are never refused: each new connection succeeds, and then ends or stays silent. A driver that takes a
 * successful connect for a recovery resets its backoff, or forgets the commands that it meant to resend.
 */
import {
  aboutEvery,
  aimedLinks,
  CLIENTS,
  type ClusterView,
  type Context,
  flipFlop,
  type Invocation,
  LINK_PARAMETERS,
  type LinksValue,
  linksIn,
  type Nemesis,
  type NemesisOptions,
  type NodeId,
  type ProxyOutage,
  portOf,
  selectorsFrom,
  VICTIMS,
  victims,
} from '../src/index.ts';

const BEGIN = 'start-proxy-outage';
const END: Invocation = { f: 'stop-proxy-outage', value: { nodes: [] } };
const MODES: readonly ProxyOutage['mode'][] = ['close', 'reset', 'silent'];
/** A proxy tries its backend first. The wait also bounds the cost of a driver that has no backoff. */
const CLOSE_AFTER_MS = 20;

function linksTo(
  nodes: readonly NodeId[],
  cluster: ClusterView,
  options?: NemesisOptions,
): LinksValue['links'] {
  const callers = cluster.nodes.map(({ id }) => id);
  if (options?.capabilities?.includes('net.clients')) callers.push(CLIENTS);
  return nodes.flatMap((node) =>
    callers.filter((each) => each !== node).map((each) => [each, node] as const),
  );
}

function chooseLinks(options: NemesisOptions, { cluster, random }: Context): LinksValue {
  const { targets, parameters = {} } = options;
  const aimed = aimedLinks(parameters, cluster);
  if (aimed !== undefined) return aimed;
  const nodes = victims(random.pick(selectorsFrom(targets, VICTIMS)), cluster, random);
  return { nodes, links: linksTo(nodes, cluster, options), ...portOf(parameters) };
}

function begin(options: NemesisOptions, context: Context): Invocation {
  const { parameters = {}, isScheduled } = options;
  const { mode = isScheduled ? 'close' : context.random.pick(MODES), closeAfterMs = CLOSE_AFTER_MS } =
    parameters;
  const outage = mode === 'silent' ? { mode } : { mode, closeAfterMs };
  return { f: BEGIN, value: { ...chooseLinks(options, context), ...outage } };
}

const proxy: Nemesis = {
  name: 'proxy',
  summary: 'acts as a proxy whose node is down: it accepts connections, and closes them or stays silent',
  needs: ['net.proxy'],
  uses: ['net.clients'],
  faults: [{ begin: BEGIN, end: END.f, kind: 'proxy' }],
  isOptIn: true,
  endsTogether: true,
  nodesMin: 2,
  faultsClients: true,
  targets: VICTIMS,
  parameters: {
    ...LINK_PARAMETERS,
    mode: {
      unit: 'text',
      choices: MODES,
      doc: 'what happens to an accepted connection (default in a schedule: `close`)',
    },
    closeAfterMs: {
      unit: 'ms',
      alias: 'closeAfter',
      min: 0,
      doc: `the time from the accept to the close or the reset (default: ${CLOSE_AFTER_MS} ms)`,
    },
  },
  problemWith: ({ mode, closeAfterMs }) =>
    mode === 'silent' && closeAfterMs !== undefined
      ? 'a silent proxy closes its connections only at the heal, so leave "closeAfter" out'
      : undefined,
  aimedAt: (nodes, cluster, options) => ({ links: linksTo(nodes, cluster, options) }),

  generator: (options) =>
    aboutEvery(
      options.intervalMs,
      flipFlop(
        (context: Context) => begin(options, context),
        () => END,
      ),
    ),
  finalGenerator: () => END,

  invoke({ f, value }, { faults }) {
    if (f === END.f) return faults.proxy!.heal();
    return faults.proxy!.fail(linksIn(value as LinksValue), value as ProxyOutage);
  },
};

export default proxy;
