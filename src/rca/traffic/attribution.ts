/**
 * Infers which operation caused each request, which packets do not say. A request can belong only to an
 * operation that its sender was serving. Among several, the run itself shows what tells them apart: if nearly
 * every `GET item:*` has the key of such an operation, then all of them do.
 */
import { type History, NONE } from '../../core/history/history.ts';
import type { Message } from '../steps/messages.ts';

/** A period in which a client or a node worked on an operation. */
interface Task {
  readonly operation: number;
  readonly node: string;
  readonly fromNs: number;
  readonly untilNs: number;
}

/** A request, or all requests of a transaction. */
interface Work {
  readonly requests: readonly Message[];
  readonly words: ReadonlySet<string>;
  candidates: readonly Task[];
}

type Trait = (work: Work, task: Task) => boolean;

/** A statement that is less often sent during an operation is background work, such as a poll. */
const FOREGROUND_RATIO_MIN = 0.75;
const TRAIT_RATIO_MIN = 0.95;
const SAMPLES_MIN = 3;
/** From the client through proxies and services to a database. */
const HOPS_MAX = 5;

/** Sets `operation` in the messages. Returns the operations whose requests may be those of another one. */
export function attribute(messages: readonly Message[], history: History, clockErrorNs: number): Set<number> {
  const attribution = new Attribution(history);
  let tasks = Array.from({ length: history.length }, (_, i) => i)
    .filter((i) => history.isClient(i) && history.typeAt(i) === 'invoke')
    .map(
      (operation): Task => ({
        operation,
        node: 'client',
        fromNs: history.timeNsAt(operation) - clockErrorNs,
        untilNs: completionNs(history, operation) + clockErrorNs,
      }),
    );
  let open = messages.filter(
    ({ role, call, timeNs }) => role === 'request' && !call?.isHandshake && timeNs > 0,
  );
  for (let hop = 0; hop < HOPS_MAX && tasks.length > 0; hop++) {
    const bySender = grouped(open, ({ from }) => from);
    const works = [...grouped(tasks, ({ node }) => node)].flatMap(([node, own]) =>
      worksDuring(bySender.get(node) ?? [], own),
    );
    for (const alike of grouped(works, workShape).values()) attribution.assign(alike);
    tasks = open.flatMap(({ operation, to, timeNs, response }): Task[] =>
      operation === undefined
        ? []
        : [
            {
              operation,
              node: to,
              fromNs: timeNs,
              untilNs: response?.timeNs ?? completionNs(history, operation),
            },
          ],
    );
    open = open.filter(({ operation }) => operation === undefined);
  }
  return attribution.uncertain;
}

class Attribution {
  readonly uncertain = new Set<number>();
  readonly #history: History;
  /** For each function, key and value, the first operation with an unknown outcome. */
  readonly #firstAbandoned = new Map<string, number>();

  constructor(history: History) {
    this.#history = history;
    for (let i = history.length - 1; i >= 0; i--)
      if (history.isClient(i) && history.typeAt(i) === 'invoke' && history.outcomeOf(i) === 'info')
        this.#firstAbandoned.set(this.#invocation(i), i);
  }

  /** `alike` have one shape. */
  assign(alike: readonly Work[]): void {
    const during = alike.filter(({ candidates }) => candidates.length > 0);
    const isOfClient = during[0]?.candidates[0]?.node === 'client';
    // A health check may send the same request as an operation.
    if (!isOfClient && during.length < FOREGROUND_RATIO_MIN * alike.length) return;
    if (during.length >= SAMPLES_MIN) this.#narrow(during, isOfClient);
    const works = during.filter(({ candidates }) => candidates.length > 0);
    const counts = new Map<Task, number>();
    const give = ({ requests }: Work, task: Task): void => {
      counts.set(task, (counts.get(task) ?? 0) + 1);
      for (const request of requests) {
        request.operation = request.sendingOperation = task.operation;
        if (request.response) request.response.operation = task.operation;
      }
    };
    for (const work of works) if (work.candidates.length === 1) give(work, work.candidates[0]!);
    // An operation that already has its usual number of such requests has not sent another.
    const usualCount = [...counts.values()].sort((a, b) => a - b)[counts.size >> 1] ?? 1;
    const free = ({ candidates }: Work): Task[] =>
      candidates.filter((task) => (counts.get(task) ?? 0) < usualCount);
    const ambiguous = new Set(works.filter(({ candidates }) => candidates.length > 1));
    for (const work of [...ambiguous, ...[...ambiguous].reverse()]) {
      const [only, other] = free(work);
      if (only !== undefined && other === undefined && ambiguous.delete(work)) give(work, only);
    }
    for (const work of ambiguous) {
      const rest = free(work);
      if (rest.length === 0 || new Set(rest.map((task) => this.#identity(task))).size > 1)
        for (const { operation } of rest.length === 0 ? work.candidates : rest) this.uncertain.add(operation);
    }
    for (const work of ambiguous)
      give(work, free(work).sort((a, b) => a.untilNs - b.untilNs)[0] ?? work.candidates[0]!);
    for (const [task, count] of counts)
      if (count > usualCount && this.#followsAbandonedTwin(task)) this.uncertain.add(task.operation);
  }

  /** A node may go on with an operation after its client has given up, and that looks like a repetition. */
  #followsAbandonedTwin({ operation }: Task): boolean {
    return (this.#firstAbandoned.get(this.#invocation(operation)) ?? Infinity) < operation;
  }

  #invocation(operation: number): string {
    const history = this.#history;
    return JSON.stringify([history.fAt(operation), history.keyAt(operation), history.valueAt(operation)]);
  }

  #narrow(works: readonly Work[], isOfClient: boolean): void {
    const history = this.#history;
    const support = (trait: Trait): number =>
      works.filter((work) => work.candidates.some((task) => trait(work, task))).length / works.length;
    /** A request without a required trait belongs to no operation. Other traits only break ties. */
    const apply = (trait: Trait, isRequired: boolean): void => {
      if (support(trait) < (isRequired ? TRAIT_RATIO_MIN : FOREGROUND_RATIO_MIN)) return;
      for (const work of works) {
        const fitting = work.candidates.filter((task) => trait(work, task));
        if (isRequired || fitting.length > 0) work.candidates = fitting;
      }
    };
    apply(({ words }, { operation }) => hasAll(words, history.keyAt(operation)), true);
    apply(({ words }, { operation }) => hasAll(words, history.valueAt(operation)), true);
    const functions = new Set(
      works.flatMap(({ candidates }) => candidates.map((each) => history.fAt(each.operation))),
    );
    const supports = new Map(
      [...functions].map((f) => [f, support((_, task) => history.fAt(task.operation) === f)]),
    );
    const best = Math.max(TRAIT_RATIO_MIN, ...supports.values());
    apply((_, { operation }) => supports.get(history.fAt(operation)) === best, false);
    // An operation that has failed need not have waited for its reply.
    apply(
      ({ requests }, { operation, untilNs }) =>
        history.outcomeOf(operation) !== 'ok' ||
        (requests.at(-1)!.response?.received?.timeNs ?? 0) <= untilNs,
      false,
    );
    if (!isOfClient) return;
    apply(({ requests }, { operation }) => history.nodeOf(operation) === requests[0]!.to, false);
  }

  /** Concurrent operations with the same identity can swap their requests, and no sentence would change. */
  #identity({ operation }: Task): string {
    const history = this.#history;
    const completion = history.pairOf(operation);
    const outcome = completion === NONE ? [] : [history.typeAt(completion), history.valueAt(completion)];
    return JSON.stringify([this.#invocation(operation), outcome]);
  }
}

/** Both lists are those of one node, in time order. */
function worksDuring(requests: readonly Message[], tasks: readonly Task[]): Work[] {
  const active = new Map<Message, readonly Task[]>();
  let current: Task[] = [];
  let next = 0;
  for (const request of requests) {
    const start = next;
    while (next < tasks.length && tasks[next]!.fromNs <= request.timeNs) next++;
    current = current.concat(tasks.slice(start, next)).filter(({ untilNs }) => untilNs >= request.timeNs);
    active.set(request, current);
  }
  const work = (parts: readonly Message[]): Work => ({
    requests: parts,
    words: new Set(parts.flatMap(({ title, body }) => wordsIn(`${title} ${body}`))),
    candidates: active.get(parts[0]!)!.filter(({ untilNs }) => untilNs >= parts.at(-1)!.timeNs),
  });
  return [...grouped(requests, (each) => each.call?.transaction ?? each).values()].flatMap((parts) => {
    const whole = work(parts);
    // A transaction that has outlasted its operation may have statements of others.
    const hasOutlasted = whole.candidates.length === 0 && active.get(parts[0]!)!.length > 0;
    return hasOutlasted ? parts.map((each) => work([each])) : whole;
  });
}

/** Scripts have one name, and differ in their source. */
function workShape({ requests }: Work): string {
  return requests.map(({ call }) => (call?.protocol === 'redis' && call.text) || call?.name).join('\n');
}

/** A placeholder such as `$1` is no value. */
function wordsIn(text: string): string[] {
  return text.match(/\$?\d+|[a-z]+/gi) ?? [];
}

function hasAll(words: ReadonlySet<string>, value: unknown): boolean {
  const wanted = scalarWords(value);
  return wanted.length > 0 && wanted.every((word) => words.has(word));
}

function scalarWords(value: unknown): string[] {
  if (value === undefined || value === null) return [];
  return typeof value === 'object' ? Object.values(value).flatMap(scalarWords) : wordsIn(String(value));
}

function completionNs(history: History, operation: number): number {
  return history.pairOf(operation) === NONE ? Infinity : history.timeNsAt(history.pairOf(operation));
}

function grouped<T, K>(items: readonly T[], key: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const name = key(item);
    if (!groups.has(name)) groups.set(name, []);
    groups.get(name)!.push(item);
  }
  return groups;
}
