/** Checks each job's outcome against the requests: every required effect, and no others. */

import { type History, type Mismatch, NONE } from '../../src/index.ts';
import { describeOp, inOrder } from '../lib/describe-op.ts';
import type { Findings } from '../lib/findings.ts';
import { lacking, outOfRange, surplus, unequal } from '../lib/mismatch.ts';
import { counted } from '../lib/wording.ts';
import { ENDS, type JobRow, type LeaseRow, type Ledger } from './ledger.ts';
import type { Attempts, Requests, Submission } from './requests.ts';

const OUTCOMES = { ok: 'succeeded', fail: 'failed', info: 'is indeterminate' } as const;

export interface OutcomeCheckerInput {
  readonly history: History;
  readonly requests: Requests;
  readonly read: { readonly op: number; readonly ledger: Ledger };
  readonly findings: Findings;
  /** There has been no progress since this time, so jobs acknowledged before it will never finish. */
  readonly endedByNs: number;
}

type Subject = Readonly<{ id: string; submission?: Submission; row?: JobRow; effects: readonly LeaseRow[] }>;

export class OutcomeChecker {
  /** Number of acknowledged jobs, and how many of them it is too early to check. */
  acknowledged = 0;
  early = 0;
  readonly #input: OutcomeCheckerInput;
  readonly #states: ReadonlyMap<string, string>;

  constructor(input: OutcomeCheckerInput) {
    this.#input = input;
    this.#states = new Map(input.read.ledger.jobs.map(({ id, state }) => [id, state]));
  }

  check(): void {
    const { requests, read } = this.#input;
    const rows = new Map(read.ledger.jobs.map((row) => [row.id, row]));
    const effects = new Map<string, LeaseRow[]>();
    for (const lease of read.ledger.leases) {
      if (lease.ending !== 'done') continue;
      const known = effects.get(lease.job);
      if (known === undefined) effects.set(lease.job, [lease]);
      else known.push(lease);
    }
    for (const id of new Set([...requests.submissions.keys(), ...rows.keys(), ...effects.keys()])) {
      const submission = requests.submissions.get(id);
      const row = rows.get(id);
      const subject = { id, effects: effects.get(id) ?? [], ...(submission && { submission }) };
      this.#check({ ...subject, ...(row && { row }) });
    }
  }

  #check(subject: Subject): void {
    const { id, submission, row, effects } = subject;
    const state = row?.state ?? 'unknown';
    const isPossible = submission !== undefined && submission.possible !== NONE;
    if (!isPossible && (row !== undefined || effects.length > 0))
      this.#add(
        'unasked-job',
        subject,
        `job ${id} exists, although no submission of it succeeded`,
        surplus('the jobs in the ledger', [id]),
      );
    if (effects.length > 1)
      this.#add(
        'double-effect',
        subject,
        `job ${id} took effect ${counted(effects.length, 'time')}`,
        outOfRange(effectsSubject(id), { max: 1 }, effects.length),
      );
    this.#checkCancel(subject, state);
    if (submission === undefined || !this.#isAcknowledged(submission.ok)) return;
    this.acknowledged++;
    const isLost = row === undefined || (state === 'done' && effects.length === 0);
    if (isLost)
      this.#add(
        'lost-job',
        subject,
        `job ${id} was acknowledged, but ${row === undefined ? 'the ledger does not list it' : 'is done without any effect'}`,
        row === undefined ? lacking('the jobs in the ledger', [id]) : unequal(effectsSubject(id), 1, 0),
      );
    else if (!ENDS.includes(state)) this.#checkOpen(subject, state);
    else if (!this.#mayEndAs(state, submission))
      this.#add(
        'wrong-end',
        subject,
        `job ${id} ended as ${state} without a cause`,
        this.#endMismatch(submission, state),
      );
  }

  #isAcknowledged(op: number): boolean {
    const { history, read } = this.#input;
    return op !== NONE && history.pairOf(op) < read.op;
  }

  #checkCancel(subject: Subject, state: string): void {
    const { id, effects } = subject;
    const cancel = this.#input.requests.cancels.get(id);
    const isCancelled = cancel !== undefined && this.#isAcknowledged(cancel.ok);
    const isGivenUp = isCancelled || state === 'cancelled' || state === 'dead';
    if (!isGivenUp || effects.length === 0) return;
    const what = isCancelled ? 'was cancelled' : `is ${state}`;
    this.#add(
      'unwanted-effect',
      subject,
      `job ${id} ${what} but took effect`,
      unequal(effectsSubject(id), 0, effects.length),
    );
  }

  #checkOpen(subject: Subject, state: string): void {
    const { history, endedByNs } = this.#input;
    const acknowledgedNs = history.timeNsAt(history.pairOf(subject.submission!.ok));
    const text = `job ${subject.id} is ${state}, and no job has made progress for a long time`;
    if (acknowledgedNs <= endedByNs)
      this.#add('unfinished-job', subject, text, this.#endMismatch(subject.submission!, state));
    else this.early++;
  }

  #endMismatch(submission: Submission, state: string): Mismatch {
    return {
      subject: `the state of job ${submission.spec.id}`,
      expected: { kind: 'one-of', values: ENDS.filter((end) => this.#mayEndAs(end, submission)) },
      observed: { kind: 'value', value: state },
    };
  }

  #mayEndAs(state: string, { spec }: Submission): boolean {
    if (state === 'done') return spec.failing < spec.attempts;
    const isAbandoned = (id: string) => ['dead', 'cancelled'].includes(this.#states.get(id) ?? '');
    if (state === 'dead') return spec.failing >= spec.attempts || spec.after.some(isAbandoned);
    const cancel = this.#input.requests.cancels.get(spec.id);
    return cancel !== undefined && cancel.possible !== NONE;
  }

  #add(type: string, { id, submission, effects }: Subject, message: string, mismatch: Mismatch): void {
    const { history, requests, read, findings } = this.#input;
    findings.add(type, () => {
      const ops = [decisiveOf(submission), decisiveOf(requests.cancels.get(id)), read.op];
      const known = inOrder(ops.filter((op): op is number => op !== undefined && op !== NONE));
      const attempts = known.filter((op) => op !== read.op);
      const steps = attempts.map((op) => `${describeOp(history, op)} ${OUTCOMES[history.outcomeOf(op)]}.`);
      const done = effects.map(({ token, node }) => `It took effect on worker ${node} with token ${token}.`);
      return { message, mismatch, steps: [...steps, ...done], ops: known, detail: { job: id } };
    });
  }
}

function effectsSubject(id: string): string {
  return `the number of effects of job ${id}`;
}

/**
 * The attempt that a witness shows: a failed one would not support the claim that a request was acknowledged.
 */
function decisiveOf(attempts: Attempts | undefined): number | undefined {
  return [attempts?.ok, attempts?.possible, attempts?.any].find((op) => op !== NONE);
}
