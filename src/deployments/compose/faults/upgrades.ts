/** Replaces the container of a service whose version has changed. Its sidecar and its volumes stay. */
import { FaultlineError, messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { NodeVersions } from '../../deploys/versions.ts';
import type { ComposeService, Replica } from '../model.ts';
import type { RunningProject } from '../running-project.ts';
import { upgradedJobs } from '../service-roles.ts';
import type { Stack } from '../stack.ts';

export class ServiceUpgrades {
  readonly #project: RunningProject;
  readonly #stack: Stack;
  readonly #versions: NodeVersions;
  /** The version of each container that has been replaced. */
  readonly #created = new Map<NodeId, number>();
  /** The jobs that differ in the next version and have not run in it, each after those it depends on. */
  readonly #jobs: Replica[];
  /** One Compose command runs at a time. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(project: RunningProject, stack: Stack, versions: NodeVersions) {
    this.#project = project;
    this.#stack = stack;
    this.#versions = versions;
    this.#jobs = upgradedJobs(stack);
  }

  /** The container must be stopped. Resolves to the service's new definition if it was replaced. */
  update(replica: Replica): Promise<ComposeService | undefined> {
    if (this.#versions.indexOf(replica.id) === (this.#created.get(replica.id) ?? 0))
      return Promise.resolve(undefined);
    const updated = this.#last.then(() => this.#replace(replica));
    this.#last = updated.catch(() => {});
    return updated;
  }

  async #replace({ id, service }: Replica): Promise<ComposeService> {
    const index = this.#versions.indexOf(id);
    if (index > 0) await this.#runJobs();
    await this.#project.recreate(id, index > 0);
    this.#created.set(id, index);
    return (index > 0 ? this.#stack.next! : this.#stack).model.services![service]!;
  }

  /** A migration runs before the first service is upgraded, and no rollback undoes it. */
  async #runJobs(): Promise<void> {
    for (const { id } of [...this.#jobs]) {
      await this.#project.recreate(id, true);
      const container = this.#project.container(id);
      const failure = await container
        .start()
        .then(() => container.wait({ abortSignal: this.#project.signal }))
        .then(({ StatusCode }) => (StatusCode === 0 ? undefined : `exit code ${StatusCode}`), messageOf);
      if (failure !== undefined)
        throw new FaultlineError('node-died', `the job "${id}" of the next version failed: ${failure}`);
      this.#jobs.shift();
    }
  }
}
