/**
 * Tells the application's own 404 from a gateway's, for the workloads whose check stores no shapes.
 *
 * Example: a read has `notFound: 404`. Right after the application's first success, and so before the first
 * fault, the client reads keys that nothing has written, and gets `{"error":"no key 1000"}`. Later the
 * application is down, and nginx sends an HTML page with the status 404. That read is `info`. A key that the
 * application has lost gets its own 404, so that read still returns the initial value.
 */
import type { Invocation } from '../../core/history/op.ts';
import { alternativesOf, matches } from '../condition.ts';
import { CONTRACTS, LATE_KEY } from '../contracts.ts';
import type { Attempt, Link, LinkSession } from '../link.ts';
import type { MissCheck } from '../operation.ts';
import { Obstacle, type Response, type Step } from '../protocol.ts';
import { commonShape, hasShape, MISSING_STATUSES, type Miss } from '../resources/not-found-shapes.ts';
import { placeholdersIn, type Variables } from '../template.ts';

/** The words in which these responses differ, such as a trace id, are not part of the shape. */
const SAMPLES_MAX = 3;
const PROBE_TIMEOUT_MS = 1000;

interface MissSession extends Pick<LinkSession, 'sectionOf'> {
  readonly mapping: { readonly workload: string };
  readonly keys: readonly number[];
}

export class OwnMisses implements MissCheck {
  readonly #session: MissSession;
  /** By step, its latest responses with a missing key, until the shapes are learned. */
  readonly #samples = new Map<Step, Miss[]>();
  /** By step, the shapes of the page after the last. The list is empty if that page is no 404. */
  readonly #pageEnds = new Map<Step, readonly string[]>();
  #shapes: readonly string[] | undefined;
  #learning: Promise<void> | undefined;

  constructor(session: MissSession) {
    this.#session = session;
  }

  /** Faults wait for the first success, so an operation that succeeds must wait for this in turn. */
  learnAfter({ completion, exchanges }: Attempt, newLink: () => Link): Promise<void> | undefined {
    if (this.#shapes !== undefined || completion.type !== 'ok') return undefined;
    if (exchanges.some(({ response }) => response?.isSuccess)) this.#learning ??= this.#learn(newLink);
    return this.#learning;
  }

  /** Throws if the response matches `notFound` only by its status, and is not the application's. */
  checkMiss(step: Step, response: Response, variables: Variables): void {
    if (!isMissing(response) || isNamed(step, response, variables)) return;
    if (this.#shapes === undefined) {
      const samples = [...(this.#samples.get(step) ?? []), { response, id: variables('key') }];
      this.#samples.set(step, samples.slice(-SAMPLES_MAX));
    } else if (this.#shapes.length > 0) rejectForeign(response, this.#shapes);
  }

  /** The first read that reaches the end of its numbered pages shows how the application ends them. */
  checkPageEnd(step: Step, response: Response, variables: Variables): void {
    const shapes = this.#pageEnds.get(step);
    if (shapes === undefined) {
      const miss = { response, id: variables('key') };
      this.#pageEnds.set(step, isMissing(response) ? [commonShape([miss])] : []);
    } else if (isMissing(response) && !isNamed(step, response, variables))
      rejectForeign(response, [...shapes, ...(this.#shapes ?? [])]);
  }

  async #learn(newLink: () => Link): Promise<void> {
    const probes = this.#probes();
    if (probes.length > 0) {
      // A gateway may have sent the earlier responses, while the application was starting.
      this.#samples.clear();
      const link = newLink();
      for (const probe of probes)
        if ((await link.attempt(probe, { timeoutMs: PROBE_TIMEOUT_MS })).completion.type === 'info') break;
      link.close();
    }
    this.#shapes = [...this.#samples.values()].map(commonShape);
  }

  /** The operations that have no effect on a missing key, for keys that the run has not reached. */
  #probes(): Invocation[] {
    const session = this.#session;
    const { workload } = session.mapping;
    const firstKey = CONTRACTS[workload]!.hasFixedKeys ? session.keys.length : LATE_KEY;
    const keys = Array.from({ length: SAMPLES_MAX }, (_, i) => firstKey + i);
    const canMiss = (f: string): boolean => {
      const steps = session.sectionOf(f)?.operations.get(f) ?? [];
      return placeholdersIn(steps).some(({ name }) => name === 'key') && steps.some(hasBareMissingStatus);
    };
    if (!canMiss('read')) return [];
    const readOf = (key: number): Invocation =>
      workload === 'append' ? { f: 'txn', value: [['r', key, null]] } : { f: 'read', key };
    return [
      ...keys.map(readOf),
      ...(canMiss('cas') ? keys.map((key) => ({ f: 'cas', key, value: [1, 2] })) : []),
    ];
  }
}

function isMissing({ status }: Response): boolean {
  return MISSING_STATUSES.includes(status!);
}

/** The status, if the alternative of a condition asks for nothing else. */
function bareStatus(alternative: ReturnType<typeof alternativesOf>[number]): number | undefined {
  if (typeof alternative !== 'object') return Number(alternative);
  return Object.keys(alternative).length === 1 ? alternative.status : undefined;
}

function hasBareMissingStatus({ notFound }: Step): boolean {
  return alternativesOf(notFound).some((each) => MISSING_STATUSES.includes(bareStatus(each)!));
}

/** Whether the user has described the response by more than its status. */
function isNamed({ notFound }: Step, response: Response, variables: Variables): boolean {
  return alternativesOf(notFound).some(
    (each) => bareStatus(each) === undefined && matches(each, response, variables),
  );
}

function rejectForeign(response: Response, shapes: readonly string[]): void {
  if (shapes.some((shape) => hasShape(response, shape))) return;
  throw new Obstacle(
    'foreign-response',
    `the status is ${response.status}, but the response does not look like the application's own; ` +
      'if it is, describe it under "notFound" with "status" and "contains"',
  );
}
