/** Computes each element's stable or lost latency, and explains its anomalies. */
import { type Anomaly, type AnomalyEdge, type History, NONE, recipientOf } from '../../src/index.ts';
import { completionsOf, inOrder, keyPrefix, onNode, timesOf } from '../lib/describe-op.ts';
import { formatValue } from '../lib/findings.ts';
import { lacking, resultSize, resultSubject } from '../lib/mismatch.ts';
import { msOf } from '../lib/wording.ts';
import type { ElementResult } from './timelines.ts';

/** True if a read invoked after the element was known missed it, but later reads contain it. */
export function isStale({ kind, absent }: ElementResult): boolean {
  return kind === 'stable' && absent !== NONE;
}

/**
 * Nanoseconds from when the element became known to the last read that missed it (stable) or contained it
 * (lost). 0 if all reads since then contain it, or none does.
 */
export function latencyNs(history: History, { kind, proof, absent, present }: ElementResult): number {
  const end = kind === 'lost' ? present : absent;
  if (end === NONE) return 0;
  return Math.max(0, history.timeNsAt(end) - history.timeNsAt(history.pairOf(proof)));
}

type Explained = Omit<Anomaly, 'type'>;

export function lostElement(history: History, elementResult: ElementResult): Explained {
  const { proof, absent, present } = elementResult;
  const describer = new ElementDescriber(history, elementResult);
  const last =
    present === NONE || present === proof
      ? []
      : [`Operation ${present} is the latest read that shows it; it began at ${describer.at(present)}.`];
  return {
    message: describer.missingFrom('the last read'),
    mismatch: lacking(resultSubject(history, absent), [describer.value], resultSize(history, absent)),
    steps: [
      describer.proven(),
      ...last,
      `The latest read, operation ${absent}, began at ${describer.at(absent)}, and does not show it. Elements are never removed.`,
    ],
    ops: inOrder([proof, absent, ...(present === NONE ? [] : [present])]),
    ...describer.key(),
    edges: describer.edges(),
    detail: { element: describer.value, lostLatencyMs: msOf(latencyNs(history, elementResult)) },
  };
}

export function staleElement(history: History, elementResult: ElementResult): Explained {
  const { proof, absent, present } = elementResult;
  const again = restoringAdd(history, elementResult);
  const describer = new ElementDescriber(history, elementResult, again);
  const shown = `Operation ${present}, a read that began at ${describer.at(present)}, shows it`;
  const missing = `${describer.missingFrom('a read')}, before that read began`;
  const node = nodeStillLacking(history, elementResult);
  const lasting =
    node === undefined ? '' : `; no later read on ${node} was checked, so its final state is unknown`;
  const ending =
    again === NONE
      ? [`${shown}, so the element still existed${onNode(history, present)}.`]
      : [
          `Operation ${again}, which began at ${describer.at(again)}, added it again.`,
          `${shown}, but that add accounts for it, so the element may have been lost and not merely late.`,
        ];
  return {
    message: again === NONE ? missing + lasting : `${missing}; it came back only after it was added again`,
    mismatch: {
      ...lacking(resultSubject(history, absent), [describer.value], resultSize(history, absent)),
      ops: again === NONE ? [present] : [again, present],
    },
    steps: [
      describer.proven(),
      `Operation ${absent}, a read, began at ${describer.at(absent)}, and does not show it.`,
      ...ending,
    ],
    ops: inOrder([proof, absent]),
    ...describer.key(),
    edges: describer.edges(),
    rulesOut: ['linearizable'],
    detail: {
      element: describer.value,
      staleMs: msOf(latencyNs(history, elementResult)),
      ...(again !== NONE && { addedAgainBy: again }),
    },
  };
}

/** The node of the read that missed the element, unless a later read on that node shows it. */
function nodeStillLacking(history: History, { part, absent }: ElementResult): string | undefined {
  const node = recipientOf(history, absent);
  return part.reads.findLast((read) => recipientOf(history, read) === node) === absent ? node : undefined;
}

/** A later add that can have taken effect between the last read without the element and the next, or NONE. */
function restoringAdd(history: History, { part, code, proof, absent }: ElementResult): number {
  const nextRead = part.reads[part.reads.indexOf(absent) + 1]!;
  const isBetween = (add: number): boolean =>
    add < history.pairOf(nextRead) && (history.outcomeOf(add) !== 'ok' || history.pairOf(add) > absent);
  return part.repeatedAdds.get(code)?.find((add) => add > history.pairOf(proof) && isBetween(add)) ?? NONE;
}

/** Wording shared by both anomaly types. */
class ElementDescriber {
  readonly value: unknown;
  readonly at: (index: number) => string;
  readonly #history: History;
  readonly #result: ElementResult;

  constructor(history: History, elementResult: ElementResult, again: number = NONE) {
    const { part, code, proof, absent, present } = elementResult;
    this.#history = history;
    this.#result = elementResult;
    this.value = part.elements.values[code];
    const events = [history.pairOf(proof), absent, present, again].filter((index) => index !== NONE);
    this.at = timesOf(history, events);
  }

  #provenAt(): string {
    return this.at(this.#history.pairOf(this.#result.proof));
  }

  #isAdded(): boolean {
    return this.#history.fAt(this.#result.proof) !== 'read';
  }

  missingFrom(read: string): string {
    const { part, proof, absent } = this.#result;
    const at = completionsOf(this.#history, [proof, absent]);
    const known = `${this.#isAdded() ? 'added' : 'read'} ${at(proof)}`;
    return `${keyPrefix(part.key)}${read} ${at(absent)} lacks element ${formatValue(this.value)}, which was ${known}`;
  }

  proven(): string {
    const { proof } = this.#result;
    const what = this.#isAdded() ? 'the add of it, completed' : 'a read that shows it, completed';
    return `Operation ${proof}, ${what} at ${this.#provenAt()}, so ${formatValue(this.value)} was in the set from then on.`;
  }

  key() {
    const { key } = this.#result.part;
    return key === undefined ? {} : { key };
  }

  /** The read that missed the element follows the proof in real time, but precedes it by its contents. */
  edges(): AnomalyEdge[] {
    const { proof, absent } = this.#result;
    const text = formatValue(this.value);
    const inTime = `operation ${proof} completed at ${this.#provenAt()}, before operation ${absent} began at ${this.at(absent)}`;
    return [
      { from: proof, to: absent, type: 'realtime', why: inTime, ...this.key() },
      {
        from: absent,
        to: proof,
        type: 'rw',
        why: `operation ${absent} does not show ${text}`,
        ...this.key(),
      },
    ];
  }
}
