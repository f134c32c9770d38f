/** Collects findings. Allowed types are counted but do not affect the verdict. */
import { type AnomalyTable, type CheckResult, TRAITS } from '../../src/index.ts';
import { Findings, type ResultParts } from '../lib/findings.ts';
import type { Evidence } from './explainer.ts';

export const ANOMALY_TRAITS: AnomalyTable = {
  'inconsistent-offsets': TRAITS.inconsistent,
  duplicate: TRAITS.duplicated,
  G1a: TRAITS.inconsistent,
  'precommitted-read': TRAITS.inconsistent,
  'unwritten-message': TRAITS.inconsistent,
  'lost-write': TRAITS.lost,
  unseen: TRAITS.lost,
  'poll-skip': TRAITS.inconsistent,
  'nonmonotonic-poll': TRAITS.inconsistent,
  'int-poll-skip': TRAITS.inconsistent,
  'int-nonmonotonic-poll': TRAITS.inconsistent,
  'nonmonotonic-send': TRAITS.inconsistent,
  'int-nonmonotonic-send': TRAITS.inconsistent,
  'int-send-skip': TRAITS.inconsistent,
  G1c: TRAITS.inconsistent,
  'G1c-process': TRAITS.inconsistent,
  'G1c-realtime': TRAITS.inconsistent,
};

export class LogFindings {
  readonly #findings = new Findings(ANOMALY_TRAITS);
  readonly #allows: (type: string) => boolean;
  readonly #allowed = new Map<string, number>();

  constructor(allows: (type: string) => boolean) {
    this.#allows = allows;
  }

  get count(): number {
    return this.#findings.count;
  }

  add(type: string, explain: () => Evidence): void {
    if (this.#allows(type)) this.allow(type);
    else this.#findings.add(type, explain);
  }

  /** Counts an allowed finding. */
  allow(type: string): void {
    this.#allowed.set(type, (this.#allowed.get(type) ?? 0) + 1);
  }

  allowedCounts(): Record<string, number> {
    return Object.fromEntries(this.#allowed);
  }

  result(parts: ResultParts): CheckResult {
    return this.#findings.result(parts);
  }
}
