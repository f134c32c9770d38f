/** Creates the objects of a user's manifests in the run's namespace, with an agent in each pod. */

import { BadInputError } from '../../../core/errors.ts';
import { TEST_COMMANDS } from '../../../core/test-command.ts';
import type { BackendSpec } from '../../linux/backend.ts';
import type { RunNamespace } from '../namespace.ts';
import type { KubeObject } from '../objects.ts';
import { withAssertionOutput, withSidecar } from '../sidecars/injection.ts';
import { samplePodOf, templateOf, withTemplate } from './templates.ts';

const WHY_PTRACE =
  'Without clients, the agent needs SYS_PTRACE to find out whether your images have test commands. A target ' +
  'file with "clients:" can test kills, pauses and faults of pods at the level "baseline"';

export class Installation {
  readonly #runsCommands: boolean;
  readonly #namespace: RunNamespace;
  readonly #configuration: readonly KubeObject[];
  /** Each object that has pods, as the manifests define it and as it is created. */
  readonly #workloads: readonly { readonly given: KubeObject; readonly own: KubeObject }[];

  constructor(namespace: RunNamespace, spec: BackendSpec, objects: readonly KubeObject[], isFenced: boolean) {
    this.#namespace = namespace;
    this.#runsCommands = spec.workload === TEST_COMMANDS;
    // A binding can be checked for an escalation of privileges only once its Role exists.
    this.#configuration = objects
      .filter((object) => templateOf(object) === undefined)
      .toSorted((a, b) => Number(a.kind === 'RoleBinding') - Number(b.kind === 'RoleBinding'));
    this.#workloads = objects.flatMap((given) => {
      const template = templateOf(given);
      if (template === undefined) return [];
      const inject = given.kind === 'Job' || given.kind === 'CronJob' ? withAssertionOutput : withSidecar;
      return { given, own: withTemplate(given, inject(template, spec, isFenced)) };
    });
  }

  /** The Secrets with which the pods pull their images, and so the agent's too. */
  get imagePullSecrets(): object[] {
    const all = this.#workloads.flatMap(
      ({ given }) => (templateOf(given)!.spec.imagePullSecrets ?? []) as { name: string }[],
    );
    return [...new Set(all.map(({ name }) => name))].map((name) => ({ name }));
  }

  /** Creates the objects without pods. Resolves to the cluster IP of each Service that has one. */
  async configure(): Promise<Map<string, string>> {
    const clusterIps = new Map<string, string>();
    for (const object of this.#configuration) {
      const { spec } = await this.#namespace.create<{ spec?: { clusterIP?: string } }>(object);
      const { clusterIP = 'None' } = spec ?? {};
      if (clusterIP !== 'None') clusterIps.set(object.metadata.name, clusterIP);
    }
    return clusterIps;
  }

  /**
   * Throws `BadInputError` if the cluster would reject a pod, which its controller would only report in an
   * event. A pod is first tried without the agent, so that the error names the right container.
   */
  async checkPods(): Promise<void> {
    for (const hasAgent of [false, true])
      for (const { given, own } of this.#workloads) {
        const name = `the ${given.kind} "${given.metadata.name}"`;
        const what = given.kind === 'Pod' ? name : `the pods of ${name}`;
        const pod = samplePodOf(hasAgent ? own : given);
        await this.#namespace.create(pod, { isDryRun: true, what, hasAgent }).catch((error: unknown) => {
          const isForbidden = error instanceof BadInputError && error.code === 'pod-security';
          if (!isForbidden || !hasAgent || !this.#runsCommands) throw error;
          throw new BadInputError(error.code, `${error.message}. ${WHY_PTRACE}`, error);
        });
      }
  }

  async createWorkloads(): Promise<void> {
    for (const { own } of this.#workloads) await this.#namespace.create(own);
  }
}
