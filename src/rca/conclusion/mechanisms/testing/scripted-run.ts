/** Writes the actions of a run by hand, with the real bytes of each protocol. Each step takes 1 ms. */
import { expect } from 'vitest';
import { expectTrueDiagnosis } from '../../../../../reports/testing/conclusion/true-diagnosis.ts';
import { History } from '../../../../core/history/history.ts';
import { stepsOf } from '../../../steps/steps.ts';
import { trafficRun } from '../../../traffic/traffic-run.ts';
import { diagnosisSentences } from '../../wording/diagnosis.ts';
import { diagnose, evidenceOf } from '../mechanism.ts';

const NODES = ['api', 'api2', 'worker', 'worker2', 'db', 'mysql', 'replica', 'redis', 'ledger', 'store'];

const int = (value, bytes = 4) => Buffer.from(value.toString(16).padStart(2 * bytes, '0'), 'hex');
const joined = (parts) => Buffer.concat(parts.map((part) => Buffer.from(part)));
const packet = (type, ...parts) => joined([type, int(joined(parts).length + 4), ...parts]);
const bulk = (text) => `$${text.length}\r\n${text}\r\n`;
const TERMINATE = 'Terminate';
const READY = packet('Z', 'I');

function sqlResult(text) {
  if (text === 'ERROR') return [packet('E', 'SERROR\0C40001\0Mconflict\0\0')];
  if (/^[A-Z]/.test(text)) return [packet('C', `${text}\0`)];
  return [packet('D', int(1, 2), int(text.length), text), packet('C', 'SELECT 1\0')];
}

const SQL = {
  /** A list is a statement and its parameters. */
  request(query) {
    if (query === TERMINATE) return packet('X');
    if (!Array.isArray(query)) return packet('Q', `${query}\0`);
    const [text, ...values] = query;
    const parameters = values.flatMap((value) => [int(value.length), value]);
    const bind = packet('B', int(0), int(values.length, 2), ...parameters, int(0, 2));
    return joined([packet('P', `\0${text}\0\0\0`), bind, packet('E', int(0, 5)), packet('S')]);
  },
  reply: (text, isInTransaction) => joined([...sqlResult(text), isInTransaction ? packet('Z', 'T') : READY]),
};

/** Numbers the packets from `first`. */
const mysqlPackets = (first, ...bodies) =>
  joined(bodies.flatMap((body, i) => [[body.length, 0, 0, first + i], Buffer.from(body, 'latin1')]));
const MYSQL = {
  greeting: mysqlPackets(0, `\n8\0\x07${'\0'.repeat(13)}\x02${'\0'.repeat(16)}`),
  login: mysqlPackets(1, `\0\x02${'\0'.repeat(30)}u\0\0`),
  request: (text) => mysqlPackets(0, `\x03${text}`),
  /** Takes the same texts as PostgreSQL's `reply`: a value, or a tag such as `UPDATE 1`. */
  reply(text, isInTransaction = false) {
    const status = isInTransaction ? '\x03\0' : '\x02\0';
    const count = String.fromCharCode(Number(text.split(' ').at(-1)));
    if (/^[A-Z]/.test(text)) return mysqlPackets(1, `\0${count}\0${status}\0\0`);
    const [column, end] = [`\x03def${'\0'.repeat(18)}`, `\xfe\0\0${status}`];
    return mysqlPackets(1, '\x01', column, end, String.fromCharCode(text.length) + text, end);
  },
};
const REDIS = {
  request(command) {
    const words = Array.isArray(command) ? command : command.split(' ');
    return `*${words.length}\r\n${words.map(bulk).join('')}`;
  },
  reply(text) {
    if (Array.isArray(text)) return `*${text.length}\r\n${text.map(bulk).join('')}`;
    return text === 'nil' ? '$-1\r\n' : bulk(text);
  },
};
const HTTP = {
  request: (text) => `${text} HTTP/1.1\r\n\r\n`,
  reply: (text) => `HTTP/1.1 ${text} X\r\ncontent-length: 0\r\n\r\n`,
};
const LINES = { request: (text) => `${text}\n`, reply: (text) => `${text}\n` };

/** A request's handler, or a background task. */
class Task {
  #run;
  #connections = new Map();

  constructor(run, node, operation) {
    this.#run = run;
    Object.assign(this, { node, operation });
  }

  #add(node, detail, line) {
    const stack = line ? [{ file: '/app/app.js', line, column: 1, name: '' }] : [];
    this.#run.add(node, { ...detail, operation: this.operation, stack });
  }

  #transmit(from, to, flow, text, line) {
    const data = Buffer.from(text);
    this.#add(from, { kind: 'send', ...flow, data }, line);
    return () => this.#add(to, { kind: 'receive', ...flow, isOpener: !flow.isOpener, bytes: data.length });
  }

  useConnectionsOf(other) {
    this.#connections = other.#connections;
    return this;
  }

  /** Returns the further stages of the call. */
  send(peer, text, line) {
    const { node } = this;
    const protocol = { db: SQL, replica: SQL, mysql: MYSQL, redis: REDIS, store: LINES }[peer] ?? HTTP;
    const isNew = !this.#connections.has(peer);
    if (isNew) this.#connections.set(peer, this.#run.actions.length);
    const connection = this.#connections.get(peer);
    const [out, back] = [true, false].map((isOpener) => ({ connection, isOpener }));
    if (isNew) this.#add(node, { kind: 'connect', ...out, peer, port: 1 });
    if (isNew && protocol === SQL) {
      this.#transmit(node, peer, out, packet('', int(3 << 16), 'user\0u\0\0'))();
      this.#transmit(peer, node, back, joined([packet('K', int(connection), int(0)), READY]))();
    }
    if (isNew && protocol === MYSQL) {
      this.#transmit(peer, node, back, MYSQL.greeting)();
      this.#transmit(node, peer, out, MYSQL.login)();
      this.#transmit(peer, node, back, MYSQL.reply('OK'))();
    }
    if (/^BEGIN/.test(text)) this.#run.inTransaction.add(connection);
    if (/(COMMIT|ROLLBACK)$/.test(text)) this.#run.inTransaction.delete(connection);
    const isInTransaction = this.#run.inTransaction.has(connection);
    this.#run.timeNs += 1e6;
    return {
      deliver: this.#transmit(node, peer, out, protocol.request(text), line),
      answer: (reply) => this.#transmit(peer, node, back, protocol.reply(reply, isInTransaction)),
      abandon: () => this.#add(node, { kind: 'close', ...out }),
      reset: () => {
        this.#add(node, { kind: 'close', ...out, error: 'ECONNRESET' });
        this.#connections.delete(peer);
      },
    };
  }

  call(peer, text, reply = text, line = 0) {
    const call = this.send(peer, text, line);
    call.deliver();
    call.answer(reply)();
    return this;
  }

  /** Logs in to PostgreSQL on a new connection, and ends that without a query. */
  connectInVain(peer) {
    const { abandon, deliver } = new Task(this.#run, this.node, this.operation).send(peer, TERMINATE);
    deliver();
    abandon();
    return this;
  }

  loseReply(peer, text, reply, line) {
    const call = this.send(peer, text, line);
    call.deliver();
    call.answer(reply);
    call.reset();
    return this;
  }

  loseRequest(peer, text, line) {
    this.send(peer, text, line).reset();
    return this;
  }

  file(call, paths, fields = {}, line = 0) {
    this.#run.timeNs += 1e6;
    const durableChanges = call === 'fsync' ? 1 : 0;
    this.#add(this.node, { kind: 'file', call, paths, file: 1, changes: 1, durableChanges, ...fields }, line);
    return this;
  }

  write(path, text, line) {
    return this.file('write', [path], { offset: 0, data: Buffer.from(text) }, line);
  }
}

export class ScriptedRun {
  actions = [];
  faults = [];
  timeNs = 0;
  /** The connections with an open SQL transaction. */
  inTransaction = new Set();
  #history = new History();
  #ops = [];

  add(node, detail) {
    this.actions.push({ node, timeNs: this.timeNs, stack: [], ...detail });
  }

  /** The handler's `end(type, result)` responds. */
  request(f, value = null, node = 'api') {
    const op = { process: this.#ops.length, f, value };
    const index = this.#history.append({ ...op, type: 'invoke', timeNs: this.timeNs });
    this.#ops.push(index);
    const call = new Task(this, 'client', index).send(node, `POST /${f}`);
    call.deliver();
    const handler = new Task(this, node, index);
    handler.end = (type = 'ok', result = value) => {
      call.answer(type === 'ok' ? '200' : '500')();
      this.#history.append({ ...op, type, value: result, timeNs: this.timeNs });
      return handler;
    };
    return handler;
  }

  task(node) {
    return new Task(this, node, undefined);
  }

  kill(node, what = { kind: 'killed' }) {
    this.timeNs += 3e6;
    this.add(node, { kind: 'lifecycle', what });
  }

  /** The anomaly does not list the requests that `script` makes. */
  outsideWitness(script) {
    const count = this.#ops.length;
    script();
    this.#ops.length = count;
  }

  /** `loss` has the file's content before and after. */
  cutPower(node, loss) {
    this.kill(node, { kind: 'killed', ending: { how: 'power' } });
    const contents = loss && {
      before: loss.before === null ? null : Buffer.from(loss.before),
      after: Buffer.from(loss.after),
    };
    this.add(node, { kind: 'power-loss', losses: loss ? [{ file: 1, ...loss, ...contents }] : [] });
  }

  pause(node) {
    const atMs = this.timeNs / 1e6;
    this.faults.push({ nemesis: 'pause', f: 'pause', nodes: [node], atMs, untilMs: null, effectCount: 1 });
  }

  partition(links) {
    this.inject('partition', { nodes: [...new Set(links.flat())], links });
  }

  inject(nemesis, value) {
    const [f, atMs] = [`start-${nemesis}`, this.timeNs / 1e6];
    for (const type of ['invoke', 'info'])
      this.#history.append({ process: 'nemesis', type, f, value, timeNs: this.timeNs });
    this.faults.push({ nemesis, f, nodes: value.nodes, atMs, untilMs: null, effectCount: 1 });
  }

  record(isMinimal = false) {
    return {
      history: this.#history,
      faults: this.faults,
      nodes: NODES,
      actions: [...this.actions],
      isMinimal,
    };
  }

  /** What the agents of a real run would have recorded: no files, stacks or operations. */
  asRealRun() {
    // Real times never tie.
    const actions = this.actions.map((each, i) => ({ ...each, timeNs: each.timeNs + 4 * (i + 1) }));
    const history = new History();
    for (const { index, ...op } of this.#history) {
      const invocation = op.type === 'invoke' ? index : this.#history.pairOf(index);
      const own = actions.filter(({ node, operation }) => node === 'client' && operation === invocation);
      const timeNs = op.type === 'invoke' ? own[0]?.timeNs - 1 : own.at(-1)?.timeNs + 1;
      history.append({ ...op, timeNs: timeNs || Math.max(op.timeNs, index && history.timeNsAt(index - 1)) });
    }
    const ends = actions.filter(({ kind, what }) => kind === 'lifecycle' && what.kind !== 'started');
    const kills = ends
      .filter(({ what }) => what.kind === 'killed')
      .map(({ node, timeNs }) => ({
        nemesis: 'kill',
        f: 'kill',
        nodes: [node],
        atMs: timeNs / 1e6,
        untilMs: timeNs / 1e6,
        evidence: {},
      }));
    const outages = ends.map(({ node, timeNs }) => ({
      node,
      fromMs: timeNs / 1e6,
      untilMs: (timeNs + 2) / 1e6,
    }));
    const seen = actions.flatMap((each) =>
      'connection' in each ? { ...each, stack: [], operation: undefined } : [],
    );
    return {
      run: { history, faults: [...this.faults, ...kills], nodes: NODES, logs: [], outages },
      traffic: { actions: seen, cutOffNs: undefined, clockErrorNs: 0, hasOneClock: true, hasAllSends: true },
    };
  }

  /** The network shows less than the simulator, so it may name no cause, but must not name another. */
  #expectSameOnWire(anomaly, diagnosis) {
    const { run, traffic } = this.asRealRun();
    const found = diagnose({ ...trafficRun(run, traffic), anomaly });
    if (found === undefined || found.stage === 'unknown') return;
    expect([found.stage, found.defect], diagnosisSentences(found).join(' ')).toEqual([
      diagnosis?.stage,
      diagnosis?.defect,
    ]);
  }

  /** The diagnosis of an anomaly whose witness has every operation. The oracle checks it as well. */
  diagnose(type, detail, isMinimal = false, isShrunk = isMinimal) {
    const anomaly = { type, message: '', ops: this.#ops, detail };
    const diagnosis = diagnose({ ...this.record(isMinimal), anomaly, isShrunk });
    if (diagnosis !== undefined) expectTrueDiagnosis(diagnosis, this.record(isMinimal));
    this.#expectSameOnWire(anomaly, diagnosis);
    return diagnosis;
  }

  explain(...args) {
    const diagnosis = this.diagnose(...args);
    return diagnosis === undefined ? '' : diagnosisSentences(diagnosis).join('\n');
  }

  /** The steps that have an emphasis. */
  keySteps(type, detail) {
    const evidence = evidenceOf({ ...this.record(), anomaly: { type, message: '', ops: this.#ops, detail } });
    const { steps } = stepsOf({ ...this.record(), witness: [], evidence, locate: (frame) => frame });
    return steps.filter(({ emphasis }) => emphasis !== undefined);
  }
}
