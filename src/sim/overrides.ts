/**
 * Applies counterfactual overrides: drop, delay or force-deliver messages; keep unsynced writes; correct the
 * clocks.
 */
import type { NodeId } from '../core/node.ts';
import type { WhatIf } from '../core/what-if.ts';
import type { Conditions } from './conditions.ts';

/** The override for one message. */
export interface MessageOverride {
  readonly isLost: boolean;
  /** No network fault affects it. */
  readonly isForced: boolean;
  readonly lateMs: number;
}

export const NO_OVERRIDE: MessageOverride = { isLost: false, isForced: false, lateMs: 0 };

export class Overrides {
  readonly #messages = new Map<number, MessageOverride>();
  readonly #durable: ReadonlySet<NodeId>;
  /** Clock faults have no effect either. */
  readonly hasTrueClocks: boolean;

  constructor({ lost = [], late, delivered = [], durable = [], trueClocks = false }: WhatIf = {}) {
    for (const number of lost) this.#messages.set(number, { ...NO_OVERRIDE, isLost: true });
    for (const number of delivered) this.#messages.set(number, { ...NO_OVERRIDE, isForced: true });
    for (const number of late?.numbers ?? [])
      this.#messages.set(number, { ...NO_OVERRIDE, lateMs: late!.byMs });
    this.#durable = new Set(durable);
    this.hasTrueClocks = trueClocks;
  }

  overrideOf(message: number): MessageOverride {
    return this.#messages.size === 0 ? NO_OVERRIDE : (this.#messages.get(message) ?? NO_OVERRIDE);
  }

  /** Whether this node's unsynced writes survive a crash. */
  isDurable(node: NodeId): boolean {
    return this.#durable.has(node);
  }

  conditions(drawn: Conditions): Conditions {
    return this.hasTrueClocks ? { ...drawn, driftRatioMax: 0, clockOffsetMsMax: 0 } : drawn;
  }
}
