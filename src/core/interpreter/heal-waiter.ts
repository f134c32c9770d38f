/** Completes a heal only when the servers that it lets start are ready, whichever nemesis it belongs to. */
import type { Effect, Recovery } from '../cluster.ts';
import type { Eventual } from '../eventual.ts';
import { faultsOf } from '../faults/faults.ts';
import type { Nemesis } from '../faults/nemesis.ts';
import type { PlannedOp } from '../generator.ts';
import { History, type NewOp } from '../history/history.ts';
import type { Completion } from '../history/op.ts';

export class HealWaiter {
  /** The completion of the latest operation, while that is a heal which only waits for servers. */
  waitingHeal: Completion | undefined;
  readonly #recovery: Recovery;
  readonly #nemeses: readonly Nemesis[];
  /** The nemesis operations since no fault was active. */
  #ops: NewOp[] = [];

  constructor(recovery: Recovery, nemeses: readonly Nemesis[]) {
    this.#recovery = recovery;
    this.#nemeses = nemeses;
  }

  around(op: PlannedOp, perform: () => Completion | Eventual<Completion>): Eventual<Completion> {
    const isHeal = this.#nemeses.some(({ faults }) => faults.some(({ end }) => end === op.f));
    return (done) => {
      const event = { process: 'nemesis', f: op.f, timeNs: 0 } as const;
      const opsWith = (completion: Completion): NewOp[] => [
        ...this.#ops,
        { ...event, type: 'invoke', value: op.value },
        { ...event, value: op.value, ...completion },
      ];
      const finish = (completion: Completion): void => {
        this.#ops = opsWith(completion);
        if (isHeal) this.#wait(completion, done);
        else done(completion);
      };
      this.waitingHeal = undefined;
      if (!isHeal) this.#recovery.onFault();
      else if (this.#isQuietAfter(opsWith({ type: 'info' }))) this.#recovery.beforeLastHeal?.();
      const result = perform();
      if (typeof result === 'function') result(finish);
      else finish(result);
    };
  }

  #wait(completion: Completion, done: (completion: Completion) => void): void {
    this.waitingHeal = completion;
    const isQuiet = this.#isQuietAfter(this.#ops);
    if (isQuiet) this.#ops = [];
    this.#recovery.afterHeal(isQuiet)((more) => {
      if (this.waitingHeal !== completion) return;
      this.waitingHeal = undefined;
      done(withEvidence(completion, more));
    });
  }

  /** Uses `faultsOf`, so that it agrees with the checkers. */
  #isQuietAfter(ops: NewOp[]): boolean {
    return faultsOf(History.of(ops), this.#nemeses).every(({ untilMs }) => untilMs !== null);
  }
}

function withEvidence(completion: Completion, more: Effect['evidence']): Completion {
  const value = completion.value as { readonly effect: Effect };
  const effect = { ...value.effect, evidence: { ...value.effect.evidence, ...more } };
  return { ...completion, value: { ...value, effect } };
}
