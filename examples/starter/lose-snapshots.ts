/** A nemesis that runs a command on the nodes that it has killed; see docs/guides/extending.md. */
import { type FaultValue, healAll, injectAndHeal, type Nemesis, VICTIMS } from 'faultline';

const fault = { begin: 'lose-snapshots', end: 'restart-without-snapshots' };

export default {
  name: 'lose-snapshots',
  summary: 'kills nodes, and removes their snapshots',
  needs: ['process.kill', 'node.exec'],
  faults: [fault],
  targets: VICTIMS,
  generator: (options) => injectAndHeal({ ...options, ...fault, briefMs: 100 }),
  finalGenerator: () => healAll(fault.end),
  async invoke({ f, value }, { faults, servers }) {
    const { nodes } = value as FaultValue;
    if (f === fault.end) return faults.process!.start(nodes);
    const effect = await faults.process!.kill(nodes);
    for (const node of nodes) await servers!.exec(node, ['rm', '-rf', 'snapshots']);
    return effect;
  },
} satisfies Nemesis;
