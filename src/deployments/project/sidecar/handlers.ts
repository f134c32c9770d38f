/** The calls that the agent in a Compose sidecar and the one in a Kubernetes pod have in common. */
import { assert } from '../../../core/errors.ts';
import { sendToControl } from '../../linux/agent/agent-process.ts';
import { linkHandlers } from '../../linux/links/interceptor.ts';
import { EgressFilter } from '../../linux/network/egress-filter.ts';
import { NodeNetwork, networkHandlers } from '../../linux/network/node-network.ts';
import type { Handlers } from '../../linux/protocol.ts';
import { unreadRequests } from '../../linux/unread-requests.ts';
import { AssertionOutput } from './assertion-output.ts';
import { portStates } from './port-state.ts';
import type { SidecarCalls, SidecarSetup } from './protocol.ts';

export class Sidecar {
  #output: AssertionOutput | undefined;
  #network: NodeNetwork | undefined;
  readonly #egress = new EgressFilter((contact) => sendToControl({ contact }));

  readonly handlers: Handlers<SidecarCalls> = {
    prepare: (setup) => this.#prepare(setup),
    ...networkHandlers(() => this.network),
    ...linkHandlers(() => this.network.interceptor),
    filterEgress: (rules) => this.network.inTurn(() => this.#egress.apply(rules)).then(() => null),
    decideEgress: ({ contact, isAllowed }) => {
      this.#egress.decide(contact, isAllowed);
      return null;
    },
    unreadRequests: () => unreadRequests() ?? null,
    portStates,
    powerOff: () => this.network.powerOff(),
    powerOn: () => this.network.powerOn().then(() => null),
    reply: (file) => {
      this.#output?.reply(file);
      return null;
    },
    openOutput: async (file) => {
      await this.#output?.open(file);
      return null;
    },
    finishOutput: async (file) => {
      await (file === null ? this.#output?.finishAll() : this.#output?.finish(file));
      return null;
    },
  };

  get network(): NodeNetwork {
    assert(this.#network !== undefined, 'the sidecar has not been prepared');
    return this.#network;
  }

  async heal(): Promise<void> {
    await this.#network?.heal();
  }

  async #prepare({ outputDirectory, network }: SidecarSetup): Promise<null> {
    this.#output = new AssertionOutput(outputDirectory, (log) => sendToControl({ log }));
    await this.#output.prepare();
    // The network's rules disappear with the sidecar.
    this.#network = new NodeNetwork(network, () => {});
    await this.#network.prepare();
    return null;
  }
}
