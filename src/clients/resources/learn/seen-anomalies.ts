/**
 * The anomalies that the experiments on one resource have met. The check keeps learning, but a run may not
 * meet the same anomaly again, so each one keeps the run from being valid.
 */
import type { CheckAnomaly, WeakerPromise } from '../../../core/resources.ts';
import type { Attempt } from '../../link.ts';
import type { ResourceAttempt } from '../resource.ts';
import type { Lab, Specimen } from './lab.ts';

export class SeenAnomalies {
  readonly #lab: Lab;
  readonly #firstByType = new Map<CheckAnomaly['type'], CheckAnomaly>();
  /** The records that a list has not shown, on a resource without a read. */
  readonly #unlisted: Specimen[] = [];

  constructor(lab: Lab) {
    this.#lab = lab;
  }

  get all(): CheckAnomaly[] {
    return [...this.#firstByType.values()];
  }

  /** A write that nothing polls may take effect later or never, so it proves no anomaly. */
  add(type: CheckAnomaly['type'], problem: string, attempts: readonly (Attempt | undefined)[]): void {
    const lab = this.#lab;
    const sent = attempts.filter((each) => each !== undefined);
    if (this.#firstByType.has(type) || sent.some(({ isUnpolled }) => isUnpolled)) return;
    const { problem: text, exchanges } = lab.shown(problem, sent);
    this.#firstByType.set(type, { type, message: `${lab.name}: ${text}`, exchanges });
  }

  /** Like `add`, for an anomaly that an outdated response to a read or a list would explain. */
  addUnlessLagging(look: 'read' | 'list', ...anomaly: Parameters<SeenAnomalies['add']>): void {
    const { draft } = this.#lab;
    const isList = look === 'list' || !draft.read;
    const excuses: readonly WeakerPromise[] = isList ? ['stale-reads', 'lagging-lists'] : ['stale-reads'];
    if (![draft.accept ?? []].flat().some((promise) => excuses.includes(promise))) this.add(...anomaly);
  }

  /** `read` has not shown the record as it was created. A list proves that only once its pages are known. */
  addLostCreate(specimen: Specimen, read: ResourceAttempt): void {
    if (this.#lab.draft.read) this.#addLost(specimen, read);
    else this.#unlisted.push(specimen);
  }

  /** Reads the records that the search for a read has missed, now that the request is known. */
  async reviewUnread(specimens: readonly Specimen[]): Promise<void> {
    const lab = this.#lab;
    for (const specimen of specimens) {
      const read = await lab.read(specimen);
      const request = read.exchanges.at(-1)?.request;
      const miss = lab.sent.find(
        ({ attempt }) => attempt.record === null && attempt.exchanges.at(-1)?.request === request,
      );
      this.addLostCreate(specimen, miss?.attempt ?? read);
    }
  }

  /** Looks again for the records that a list has not shown. The description must be complete. */
  async reviewUnlisted(): Promise<void> {
    for (const specimen of this.#unlisted.splice(0)) {
      const read = await this.#lab.read(specimen);
      const { value } = read.completion;
      const mayBeCut = Array.isArray(value) && value.length >= (this.#lab.draft.listLimit ?? Infinity);
      if (!mayBeCut) this.#addLost(specimen, read);
    }
  }

  #addLost({ id, fields, creation }: Specimen, read: ResourceAttempt): void {
    if (read.record === undefined || this.#lab.shows(read.record, fields)) return;
    const missed = read.record === null ? 'the record' : 'the fields of the record';
    const problem = `a read did not show ${missed} with the id ${id}, whose create was acknowledged`;
    this.addUnlessLagging('read', 'lost-create', problem, [creation, read]);
  }
}
