/** The agent in a sidecar: injects network faults into its namespace and follows the assertion files. */
import { assert } from '../../core/errors.ts';
import { NOTHING_SHAPED } from '../../core/faults/shape-counts.ts';
import { sendToControl, serveAgent } from '../linux/agent/agent-process.ts';
import { Firewall } from '../linux/agent/firewall.ts';
import type { Handlers } from '../linux/protocol.ts';
import { AssertionOutput } from './assertion-output.ts';
import { PacketShaper } from './packet-shaper.ts';
import type { SidecarCalls } from './sidecar-protocol.ts';

let output: AssertionOutput | undefined;
let firewall: Firewall | undefined;
let shaper: PacketShaper | undefined;

const handlers: Handlers<SidecarCalls> = {
  async prepare({ outputDirectory, peers, partitions, shapes }) {
    output = new AssertionOutput(outputDirectory, (log) => sendToControl({ log }));
    await output.prepare();
    const hosts = Object.fromEntries(Object.entries(peers).map(([id, all]) => [id, all.join(',')]));
    if (partitions) firewall = new Firewall({ hosts, port: 0, dropsAllTraffic: true });
    if (shapes) shaper = new PacketShaper(peers);
    await firewall?.prepare();
    await shaper?.prepare();
    return null;
  },
  async cut(from) {
    assert(firewall !== undefined, 'the sidecar was not prepared for partitions');
    await firewall.cut(from);
    return null;
  },
  mend: () => firewall?.mend() ?? 0,
  shape(request) {
    assert(shaper !== undefined, 'the sidecar was not prepared for packet faults');
    return shaper.shape(request);
  },
  unshape: () => shaper?.unshape() ?? NOTHING_SHAPED,
  reply(file) {
    output?.reply(file);
    return null;
  },
  async openOutput(file) {
    await output?.open(file);
    return null;
  },
  async finishOutput(file) {
    await (file === null ? output?.finishAll() : output?.finish(file));
    return null;
  },
};

async function heal(): Promise<void> {
  await firewall?.mend();
  await shaper?.unshape();
}

serveAgent({ handlers, heal, close: heal });
