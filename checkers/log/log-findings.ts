/** Collects findings. Allowed types are counted but do not affect the verdict. */
import type { CheckResult } from '../../src/index.ts';
import { Findings, type ResultParts } from '../lib/findings.ts';
import type { Evidence } from './explainer.ts';

export class LogFindings {
  readonly #findings = new Findings();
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
