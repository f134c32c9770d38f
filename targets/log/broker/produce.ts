/** Handles produce requests and transaction markers. */
import { encodeBatch, isIntact, readHead } from '../batch.ts';
import type { Appended } from '../replication/leader.ts';
import type { Replicas } from '../replication/replicas.ts';
import { type Reply, type Request, rejected } from '../requests.ts';

type Of<Kind extends Request['kind']> = Extract<Request, { readonly kind: Kind }>;
type Respond = (reply: Reply) => void;

/** Maximum batches per partition that may wait for acknowledgement. */
const WAITING_MAX = 10_000;

export class Writes {
  readonly #replicas: Replicas;
  readonly #batchBytes: number;

  constructor(replicas: Replicas, options: { readonly batchBytes: number }) {
    this.#replicas = replicas;
    this.#batchBytes = options.batchBytes;
  }

  produce({ partition, acks, batch }: Of<'produce'>, respond: Respond): void {
    const replica = this.#replicas.get(partition);
    const leader = replica?.leader;
    if (batch.length > this.#batchBytes) respond(rejected('too-large'));
    else if (!isIntact(batch) || readHead(batch).size !== batch.length) respond(rejected('corrupt'));
    else if (replica === undefined || leader == null) respond(rejected('not-leader'));
    else if (acks === 'all' && !leader.hasMinIsr) respond(rejected('too-few-replicas'));
    else if (leader.waitingCount >= WAITING_MAX) respond(rejected('busy'));
    else {
      const head = readHead(batch);
      if (head.kind !== 'data' && head.kind !== 'transactional') {
        respond(rejected('bad-request'));
        return;
      }
      const done = (outcome: Appended) =>
        respond(outcome === 'unknown' ? { kind: 'unknown' } : { kind: 'produced', offset: outcome.offset });
      const validation = leader.validate(head);
      if (validation.verdict === 'duplicate')
        leader.await({ offset: validation.offset, end: validation.offset + head.span, done });
      else if (validation.verdict === 'not-ready') respond(rejected('busy'));
      else if (validation.verdict !== 'new') respond(rejected(validation.verdict));
      else if (acks === 'none') leader.append(batch, () => {});
      else leader.append(batch, done, acks);
    }
  }

  /** An existing marker may be uncommitted, so even a duplicate waits for the commit before replying. */
  mark({ partition, producer, commits }: Of<'mark'>, nowMs: number, respond: Respond): void {
    const replica = this.#replicas.get(partition);
    const leader = replica?.leader;
    if (replica === undefined || leader == null) {
      respond(rejected('not-leader'));
      return;
    }
    const kind = commits ? 'commit' : 'abort';
    const marker = encodeBatch({ kind, producer, sequence: 0, timeMs: nowMs }, []);
    const done = (outcome: Appended) => respond({ kind: outcome === 'unknown' ? 'unknown' : 'done' });
    const { end } = replica.log;
    const { verdict } = leader.validate(readHead(marker));
    if (verdict === 'new') leader.append(marker, done);
    else if (verdict === 'not-ready') respond(rejected('busy'));
    else leader.await({ offset: end, end, done });
  }
}
