/** A nemesis that kills a node again as soon as it has restarted, three times in a row. */
import { type Context, type FaultValue, healAll, type Nemesis, spaced, victims } from 'faultline';

const [BEGIN, END] = ['crash', 'recover'];

/** A heal completes when the node is ready again, so only the last one needs a gap after it. */
function crashLoop(intervalMs: number, { cluster, random }: Context) {
  const nodes = victims('one', cluster, random);
  return [0, 0, intervalMs].flatMap((gapMs) => [
    { f: BEGIN, value: { nodes, gapMs: 0 } },
    { f: END, value: { nodes, gapMs } },
  ]);
}

const nemesis: Nemesis = {
  name: 'crash-loop',
  summary: 'kills a node three times in a row',
  needs: ['process.kill'],
  faults: [{ begin: BEGIN, end: END, kind: 'kill' }],
  targets: { one: 'one random node' },
  generator: ({ intervalMs }) =>
    spaced(
      { firstNs: 0, gapNs: (_, { value }) => Math.round((value as { gapMs: number }).gapMs * 1e6) },
      (context) => crashLoop(intervalMs, context),
    ),
  finalGenerator: () => healAll(END),
  invoke({ f, value }, cluster) {
    const { nodes } = value as FaultValue;
    const processes = cluster.faults.process!;
    return f === BEGIN ? processes.kill(nodes) : processes.start(nodes);
  },
};

export default nemesis;
