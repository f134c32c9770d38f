/** Creates the objects of a user's manifests in the run's namespace, with an agent in each pod. */

import { BadInputError } from '../../../core/errors.ts';
import { TEST_COMMANDS } from '../../../core/test-command.ts';
import type { BackendSpec } from '../../linux/backend.ts';
import type { InstallHooks } from '../manifests/helm-hooks.ts';
import type { RunNamespace } from '../namespace.ts';
import type { KubeObject } from '../objects.ts';
import {
  RESOURCE_CHOICES,
  type SidecarSettings,
  withAssertionOutput,
  withSidecar,
  withSidecarResources,
} from '../sidecars/injection.ts';
import { samplePodOf, templateOf, withTemplate } from './templates.ts';

const WHY_PTRACE =
  'Without clients, the agent needs SYS_PTRACE to find out whether your images have test commands. A target ' +
  'file with "clients:" can test kills, pauses and faults of pods at the level "baseline"';

interface InstallationParts {
  readonly objects: readonly KubeObject[];
  readonly hooks: InstallHooks;
  readonly isFenced: boolean;
}

export class Installation implements SidecarSettings {
  /** `checkPods` chooses them. */
  sidecarResources: object = {};
  readonly #runsCommands: boolean;
  readonly #namespace: RunNamespace;
  readonly #configuration: readonly KubeObject[];
  /** The objects that have pods, in the order of creation, each without and with the sidecar. */
  readonly #workloads: readonly { readonly given: KubeObject; readonly own: KubeObject }[];
  readonly #hooks: readonly string[];
  readonly #created: KubeObject[] = [];

  constructor(namespace: RunNamespace, spec: BackendSpec, { objects, hooks, isFenced }: InstallationParts) {
    this.#namespace = namespace;
    this.#runsCommands = spec.workload === TEST_COMMANDS;
    // A binding can be checked for an escalation of privileges only once its Role exists.
    this.#configuration = objects
      .filter((object) => templateOf(object) === undefined)
      .toSorted((a, b) => Number(a.kind === 'RoleBinding') - Number(b.kind === 'RoleBinding'));
    this.#hooks = [...hooks.before, ...hooks.after];
    const others = objects.map(objectTitle).filter((title) => !this.#hooks.includes(title));
    const ordered = [...hooks.before, ...others, ...hooks.after].flatMap((title) =>
      objects.filter((object) => objectTitle(object) === title),
    );
    this.#workloads = ordered.flatMap((given) => {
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
    for (const { given } of this.#workloads) await this.#checkPod(given, false);
    let rejection: BadInputError | undefined;
    for (const resources of RESOURCE_CHOICES) {
      this.sidecarResources = resources;
      try {
        for (const { own } of this.#workloads) await this.#checkPod(this.#withResources(own), true);
        return;
      } catch (error) {
        if (!(error instanceof BadInputError)) throw error;
        if (error.code === 'pod-security' && this.#runsCommands)
          throw new BadInputError(error.code, `${error.message}. ${WHY_PTRACE}`, error);
        if (error.code !== 'rejected') throw error;
        rejection ??= error;
      }
    }
    const message = `${rejection!.message}. The cluster admits the same pod without faultline's sidecar`;
    throw new BadInputError('rejected', message, rejection);
  }

  async #checkPod(object: KubeObject, hasAgent: boolean): Promise<void> {
    const name = `the ${object.kind} "${object.metadata.name}"`;
    const what = object.kind === 'Pod' ? name : `the pods of ${name}`;
    await this.#namespace.create(samplePodOf(object), { isDryRun: true, what, hasAgent });
  }

  #withResources(own: KubeObject): KubeObject {
    return withTemplate(own, withSidecarResources(templateOf(own)!, this.sidecarResources));
  }

  /** Creates the remaining workloads. As Helm does, it stops after a hook that is an unfinished Job. */
  async createWorkloads(unfinishedJobs: readonly string[]): Promise<void> {
    const isAwaited = (object: KubeObject): boolean =>
      object.kind === 'Job' &&
      unfinishedJobs.includes(object.metadata.name) &&
      this.#hooks.includes(objectTitle(object));
    for (const { own } of this.#workloads.slice(this.#created.length)) {
      if (this.#created.some(isAwaited)) return;
      await this.#namespace.create(this.#withResources(own));
      this.#created.push(own);
    }
  }

  hasCreated({ kind, name }: { readonly kind: string; readonly name: string }): boolean {
    return this.#created.some((object) => object.kind === kind && object.metadata.name === name);
  }
}

function objectTitle({ kind, metadata }: KubeObject): string {
  return `${kind}/${metadata.name}`;
}
