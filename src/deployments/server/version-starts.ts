/** How one node fared in the versions that it was moved to, so that a rollback hides no failed start. */
import type { NodeHealth } from '../../core/cluster.ts';

export class VersionStarts {
  /** The version that it was last moved to, until it is ready in it. */
  #pending: string | undefined;
  /** The versions that it was moved away from before it was ready. */
  readonly #abandoned = new Set<string>();
  readonly #proven = new Set<string>();
  #isExcused = false;
  #failure: string | undefined;

  get isPending(): boolean {
    return this.#pending !== undefined;
  }

  onMove(version: string): void {
    if (this.#pending !== undefined) this.#abandoned.add(this.#pending);
    this.#pending = version;
    this.#isExcused = false;
  }

  onReady(): void {
    if (this.#pending !== undefined) this.#proven.add(this.#pending);
    this.#pending = undefined;
  }

  /** Another node was not ready during its start, and may have held it up. */
  excuse(): void {
    this.#isExcused = true;
  }

  /** Its start has failed, and no fault can be the cause. */
  onFailure(reason: string): void {
    if (this.#pending === undefined || this.#isExcused) return;
    this.#failure ??= `did not get ready in version "${this.#pending}", with no fault active: ${reason}`;
  }

  get findings(): Pick<NodeHealth, 'failedDeploy' | 'inconclusive'> {
    if (this.#failure !== undefined) return { failedDeploy: this.#failure };
    const untested = [...this.#abandoned].find((version) => !this.#proven.has(version));
    if (untested === undefined) return {};
    const cause = 'a fault or another node may have kept it from starting';
    return { inconclusive: `left version "${untested}" without ever being ready in it; ${cause}` };
  }
}
