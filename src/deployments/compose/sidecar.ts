/** The agent in a sidecar: injects network faults into its namespace and follows the assertion files. */
import { assert } from '../../core/errors.ts';
import { sendToControl, serveAgent } from '../linux/agent/agent-process.ts';
import { NodeNetwork, networkHandlers } from '../linux/network/node-network.ts';
import type { Handlers } from '../linux/protocol.ts';
import { unreadRequests } from '../linux/unread-requests.ts';
import { AssertionOutput } from './assertion-output.ts';
import { portStates } from './port-state.ts';
import type { SidecarCalls } from './sidecar-protocol.ts';

let output: AssertionOutput | undefined;
let network: NodeNetwork | undefined;

const handlers: Handlers<SidecarCalls> = {
  async prepare({ outputDirectory, network: setup }) {
    output = new AssertionOutput(outputDirectory, (log) => sendToControl({ log }));
    await output.prepare();
    // Its rules disappear with the sidecar.
    network = new NodeNetwork(setup, () => {});
    await network.prepare();
    return null;
  },
  ...networkHandlers(() => {
    assert(network !== undefined, 'the sidecar has not been prepared');
    return network;
  }),
  unreadRequests: () => unreadRequests() ?? null,
  portStates,
  powerOff: () => network!.powerOff(),
  powerOn: () => network!.powerOn().then(() => null),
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
  await network?.heal();
}

serveAgent({ handlers, heal, close: heal });
