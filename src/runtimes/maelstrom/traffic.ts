/** Numbers and counts the messages of a run, and reports the counts as Maelstrom's `net` result. */

import type { History } from '../../core/history/history.ts';
import { TRAITS } from '../../core/verdict/anomaly-traits.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import { withExamined } from '../../core/verdict/examined.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import type { Env, NodeProgram } from '../../env/env.ts';
import { isClient, type Message } from '../../target/maelstrom/message.ts';

const NAME = 'net';

export type TrafficListener = (event: 'send' | 'recv', at: string, message: Message) => void;

export class Traffic implements Checker {
  readonly name = NAME;
  readonly #msgsPerOpMax: number;
  readonly #listener: TrafficListener;
  readonly #clients = { sent: 0, received: 0 };
  readonly #servers = { sent: 0, received: 0 };
  #lastId = 0;

  /** `msgsPerOpMax` is 0 for no limit. */
  constructor(msgsPerOpMax: number, listener: TrafficListener) {
    this.#msgsPerOpMax = msgsPerOpMax;
    this.#listener = listener;
  }

  /** Creates a node, service or client whose messages are counted. */
  meter<P extends Pick<NodeProgram<Message>, 'onMessage'>>(
    env: Env<Message>,
    create: (env: Env<Message>) => P,
    beforeSend?: (to: string) => void,
  ): P {
    const { id, nodes, peers, random, settings, disk } = env;
    const program = create({
      ...{ id, nodes, peers, random, settings, disk },
      now: () => env.now(),
      monotonic: () => env.monotonic(),
      after: (ms, fn) => env.after(ms, fn),
      log: (event) => env.log(event),
      send: (to, message) => {
        message.id = ++this.#lastId;
        this.#countsOf(message).sent++;
        this.#listener('send', id, message);
        beforeSend?.(to);
        env.send(to, message);
      },
    });
    const receive = program.onMessage.bind(program);
    program.onMessage = (from, message) => {
      this.#countsOf(message).received++;
      this.#listener('recv', id, message);
      receive(from, message);
    };
    return program;
  }

  check(history: History): CheckResult {
    let operations = 0;
    for (let i = 0; i < history.length; i++)
      if (history.isClient(i) && history.typeAt(i) === 'invoke') operations++;
    const [clients, servers] = [this.#clients, this.#servers];
    const all = { sent: clients.sent + servers.sent, received: clients.received + servers.received };
    const perOp = ({ sent }: typeof all) => sent / Math.max(1, operations);
    const stats = {
      operations,
      all: { ...all, msgsPerOp: perOp(all) },
      clients: { ...clients },
      servers: { ...servers, msgsPerOp: perOp(servers) },
    };
    const counts = `${servers.sent} sent, ${servers.received} received`;
    const summary = `${perOp(servers).toFixed(2)} messages per operation between servers (${counts})`;
    const examined = { count: operations, unit: 'client operations' };
    const limit = this.#msgsPerOpMax;
    if (limit === 0 || perOp(servers) <= limit)
      return withExamined({ checker: NAME, valid: true, summary, anomalies: [], stats }, examined);
    const message = `servers sent ${servers.sent} messages for ${operations} operations, more than the limit of ${limit} per operation`;
    return {
      checker: NAME,
      valid: false,
      summary,
      anomalies: [{ type: 'too-many-messages', ...TRAITS.error, message, ops: [] }],
      examined,
      stats,
    };
  }

  #countsOf({ src, dest }: Message): { sent: number; received: number } {
    return isClient(src) || isClient(dest) ? this.#clients : this.#servers;
  }
}
