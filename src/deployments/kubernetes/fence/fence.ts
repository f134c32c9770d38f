/**
 * Keeps the pods of a run away from other namespaces. The agent in each pod filters its packets, because many
 * clusters accept a NetworkPolicy without enforcing it, and none reports what a policy has blocked.
 */
import { BadInputError, messageOf } from '../../../core/errors.ts';
import type { BackendSpec } from '../../linux/backend.ts';
import type { EgressRules } from '../../linux/network/protocol.ts';
import { Egress } from '../../project/egress.ts';
import { manifestsTarget } from '../manifests/application.ts';
import type { RunNamespace } from '../namespace.ts';
import type { KubeObject, Pod } from '../objects.ts';
import { AGENT_CONTAINER, ownPod } from '../own-pods.ts';
import { RELAY_POD } from '../relay.ts';
import { fenceSidecar, type SidecarSettings } from '../sidecars/injection.ts';
import { AddressOwners } from './address-owners.ts';
import { mayCreatePods, PROBE_POD, startWebhook } from './webhook.ts';

export class Fence {
  readonly egress: Egress;
  readonly #namespace: RunNamespace;
  readonly #spec: BackendSpec;
  readonly #owners: AddressOwners;
  /** Why the cluster does not let an agent filter packets. */
  readonly #obstacle: string | undefined;

  private constructor(namespace: RunNamespace, spec: BackendSpec, obstacle: string | undefined) {
    this.#namespace = namespace;
    this.#spec = spec;
    this.#obstacle = obstacle;
    const { sharedDestinations, services } = manifestsTarget(spec.target).application;
    this.#owners = new AddressOwners(
      namespace,
      sharedDestinations,
      services.map(({ name }) => name),
    );
    this.egress = new Egress(spec, namespace.signal, (contact) => this.#owners.locate(contact));
    if (obstacle !== undefined) this.egress.reportGap('all pods', obstacle);
  }

  /** Asks the cluster whether it admits the agent with the capabilities that the fence needs. */
  static async probe(namespace: RunNamespace, spec: BackendSpec): Promise<Fence> {
    const { restartPolicy: _, ...container } = fenceSidecar(spec);
    try {
      await namespace.create(ownPod(PROBE_POD, 'probe', container), { isDryRun: true, what: 'a fenced pod' });
      return new Fence(namespace, spec, undefined);
    } catch (error) {
      if (!(error instanceof BadInputError)) throw error;
      return new Fence(namespace, spec, error.message);
    }
  }

  get isPossible(): boolean {
    return this.#obstacle === undefined;
  }

  /** What the pod's agent must apply now. The rules of a pod with `hostNetwork` would be its machine's. */
  rulesFor({ spec }: Pod): EgressRules | undefined {
    return this.isPossible && !spec.hostNetwork ? { inside: this.#owners.inside, mayBlock: true } : undefined;
  }

  /** The relay's pod must be running, and no other pod may exist yet. */
  async prepare(
    objects: readonly KubeObject[],
    clusterIps: Iterable<string>,
    settings: SidecarSettings,
  ): Promise<void> {
    if (!this.isPossible) return;
    await this.#owners.prepare(clusterIps);
    if (mayCreatePods(objects))
      await startWebhook(this.#namespace, this.#spec, settings).catch((error: unknown) => {
        this.egress.reportGap('any pods that the application creates', messageOf(error));
      });
    this.#namespace.pods.onChange((pod) => {
      try {
        this.#checkCoverage(pod);
      } catch (error) {
        this.#spec.events.onFailure(error);
      }
    });
  }

  #checkCoverage({ metadata, spec }: Pod): void {
    if (metadata.name === RELAY_POD) return;
    const subject = `the pod ${metadata.name}`;
    const names = spec.initContainers?.map(({ name }) => name) ?? [];
    if (spec.hostNetwork) this.egress.reportGap(subject, 'it has hostNetwork');
    else if (!names.includes(AGENT_CONTAINER))
      this.egress.reportGap(subject, 'the manifests do not define it, so it has no agent');
    else
      for (const name of names.slice(0, names.indexOf(AGENT_CONTAINER)))
        this.egress.reportGap(
          `the init container "${name}"`,
          "the cluster has put it before faultline's agent",
        );
  }
}
