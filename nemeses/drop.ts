/**
 * Drops TCP connections silently, as a NAT or a firewall does when it forgets them. New connections work. An
 * end that only waits finds out by a timeout, a heartbeat or TCP keep-alive, or never.
 */
import {
  aboutEvery,
  CONNECTION_AIM,
  type Context,
  chooseConnections,
  flipFlop,
  type Invocation,
  LINK_PARAMETERS,
  type LinksValue,
  linksIn,
  type Nemesis,
} from '../src/index.ts';

const BEGIN = 'start-drop';
const END: Invocation = { f: 'stop-drop', value: { nodes: [] } };

const drop: Nemesis = {
  ...CONNECTION_AIM,
  name: 'drop',
  summary: 'drops TCP connections silently, so that neither end is notified',
  needs: ['net.drop'],
  faults: [{ begin: BEGIN, end: END.f, kind: 'drop' }],
  parameters: LINK_PARAMETERS,

  generator: (options) =>
    aboutEvery(
      options.intervalMs,
      flipFlop(
        (context: Context) => ({ f: BEGIN, value: chooseConnections(options, context) }),
        () => END,
      ),
    ),
  finalGenerator: () => END,

  invoke(op, cluster) {
    const connections = cluster.faults.connections!;
    return op.f === END.f ? connections.stopDrops() : connections.drop(linksIn(op.value as LinksValue));
  },
};

export default drop;
