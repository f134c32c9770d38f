/**
 * Runs a system in the simulator under a script of faults and client operations, and checks the history.
 *
 *   const scenario = { target: '/path/to/system.ts', settings: { mistake: 'local-reads' }, seed: 1 };
 *   const { anomalies, story } = await runScript(scenario, async (s) => {
 *     const old = await s.role('leader');
 *     await s.retry([old], { f: 'write', key: 0, value: 1 });
 *     await s.isolate(old);
 *     await s.retry(s.others(old), { f: 'write', key: 0, value: 2 });
 *     await s.invoke(old, { f: 'read', key: 0, value: null });
 *   });
 *   expect(anomalies, story).not.toEqual([]); // and [] with the same script and `mistake: 'none'`
 *
 * The scenario. `target` is the module that describes the system: its nodes, and a client for a workload.
 * A workload defines the operations and the checkers of their history; see `operations` in `workloads/*.ts`.
 * `register` has `read`, `write` and `cas` (value `[expected, next]`) with a `key`; `queue` has `enqueue` and
 * `dequeue`. Keep to its rules, such as unique values. Optional fields: `workload` (default: that of the
 * target's first client), `seed` (latencies and the programs' randomness), `opTimeoutS` (5), `recoveryS`
 * (10) and `concurrency` (`'4n'`: four client threads per node, each with one operation at a time).
 *
 * The script starts when all nodes listen; see `Script` for what it can do. Time is virtual, and passes only
 * while the script awaits a method of `Script`. Await nothing else, except `Promise.all` or `race` of those.
 * - A method takes effect without `await`, too. Keep its promise to await it later.
 * - `log` and `sent` see only what happens after the call, so call them before the step that causes it.
 * - A wait rejects after 30 virtual seconds. Any error of the script is rethrown with the story.
 * - React to the system and do not count on one seed's timing. The script must also get to its end when the
 *   system is correct. Try a few seeds.
 * - Nodes talk TCP: what a cut link drops is retransmitted after the heal, unless a connection was never
 *   established or has been reset. To lose a message, `delay` its link and `kill` the receiver meanwhile.
 * - An operation ends as `ok`, `fail` (it had no effect) or `info` (unknown, as after a timeout). Checkers
 *   allow an `info` to take effect at any later time, so a late `write` is no anomaly, but a late `cas` is.
 *
 * Afterwards all faults are healed. If the workload has final operations, such as the drain of a queue, they
 * follow after `recoveryS`. `register` has none: the script must read what it has written.
 *
 * `anomalies` has a line for each check that makes the run INVALID, a crash of a node included. `results` has
 * all checks, and `story` lists the operations, faults and log lines by time.
 */
import { bundleWhole } from '../../src/catalog/module.ts';
import { Catalog } from '../../src/catalog.ts';
import { NEMESIS_THREAD } from '../../src/core/context.ts';
import { faultsOf } from '../../src/core/faults/faults.ts';
import { nextOp } from '../../src/core/generators/ask.ts';
import { phases } from '../../src/core/generators/phases.ts';
import { plannedOp } from '../../src/core/generators/planned-op.ts';
import { clients } from '../../src/core/generators/routing.ts';
import { History } from '../../src/core/history/history.ts';
import { Interpreter } from '../../src/core/interpreter.ts';
import { unexcused } from '../../src/core/node-exits.ts';
import { messageKind } from '../../src/core/sent-message.ts';
import { scenarioSettings } from '../../src/core/setting.ts';
import { runCheckers } from '../../src/run/analysis.ts';
import { assemble } from '../../src/run/assemble.ts';
import { usedCapabilities } from '../../src/run/capabilities.ts';
import { exitResults } from '../../src/run/cluster-results.ts';
import { resolveScenario } from '../../src/run/resolve.ts';

const NEMESES = ['partition', 'packet', 'kill', 'power', 'pause', 'clock'];
const WAIT_MS_MAX = 30_000;
const RETRY_MS = 50;

const list = (nodes) => [nodes].flat();

/** Wherever a method takes `nodes`, `from` or `to`, that is a node's name or an array of names. */
class Script {
  #driver;

  constructor(driver) {
    this.#driver = driver;
    /** The names of all nodes, and of those that clients connect to. */
    this.nodes = driver.cluster.nodes;
    this.clientNodes = driver.cluster.clientNodes;
  }

  /** The client nodes except these. */
  others(...nodes) {
    return this.clientNodes.filter((node) => !nodes.includes(node));
  }

  /** Resolves to the completion, `{ type, value, error }`. `thread` counts from 0 on each node. */
  invoke(node, op, thread = 0) {
    const { clientNodes } = this;
    const id = thread * clientNodes.length + clientNodes.indexOf(node);
    if (!clientNodes.includes(node) || id >= this.#driver.concurrency)
      throw new Error(`${node} has no client thread ${thread}`);
    return this.#driver.perform(id, op);
  }

  /** Invokes `op` on these nodes in turn until it is `ok`. Resolves to the completion, with its `node`. */
  async retry(nodes, op, thread = 0) {
    const endMs = this.#driver.nowMs + WAIT_MS_MAX;
    while (this.#driver.nowMs < endMs)
      for (const node of list(nodes)) {
        const completion = await this.invoke(node, op, thread);
        if (completion.type === 'ok') return { ...completion, node };
        await this.sleep(RETRY_MS);
      }
    throw new Error(`${op.f} never succeeded on ${nodes}`);
  }

  /** Drops packets in this direction, until `heal`. Cuts add up, and do not affect clients. */
  cut(from, to) {
    return this.fault('start-partition', linksOf(from, to));
  }

  /** Cuts both directions between these nodes and `from`, which defaults to all other nodes. */
  isolate(nodes, from = this.nodes.filter((node) => !list(nodes).includes(node))) {
    return Promise.all([this.cut(nodes, from), this.cut(from, nodes)]);
  }

  /** Restores all cut links. */
  heal() {
    return this.fault('stop-partition');
  }

  /** Delays packets in this direction, until `undelay`. A new connection waits for its handshake, too. */
  delay(from, to, delayMs) {
    return this.fault('start-packet', { ...linksOf(from, to), shape: { delayMs } });
  }

  /** Ends all delays. Packets in flight stay late, and those of other connections overtake them. */
  undelay() {
    return this.fault('stop-packet');
  }

  /** SIGKILL, within a millisecond. What the nodes have written survives. */
  kill(nodes) {
    return this.fault('kill', { nodes: list(nodes) });
  }

  /** Like `kill`, but unsynced writes may be lost, depending on the seed, and peers get no reset. */
  cutPower(nodes) {
    return this.fault('cut-power', { nodes: list(nodes) });
  }

  /** Restarts nodes after `kill` or `cutPower`, and resolves when they listen. */
  async start(nodes) {
    const value = { nodes: list(nodes) };
    await Promise.all([this.fault('start', value), this.fault('restore-power', value)]);
  }

  pause(nodes) {
    return this.fault('pause', { nodes: list(nodes) });
  }

  resume(nodes) {
    return this.fault('resume', { nodes: list(nodes) });
  }

  /** Moves `Date.now()`, but neither timers nor `performance.now()`. */
  bumpClock(nodes, offsetMs) {
    return this.fault('bump-clock', { nodes: list(nodes), offsetMs });
  }

  /** Any operation of `NEMESES` (see `nemeses/`), such as `reset-clocks`. Faults run one after another. */
  async fault(f, value = { nodes: [] }) {
    const { error, value: outcome } = await this.#driver.perform(NEMESIS_THREAD, { f, value });
    if (error !== undefined) throw new Error(`${f} failed: ${JSON.stringify(outcome)}`);
  }

  sleep(ms) {
    return this.#driver.wait(() => undefined, ms);
  }

  /** Resolves to the next line, `{ node, text }`, that one of these nodes prints and that matches. */
  log(pattern, nodes = this.nodes) {
    const matches = ({ node, text }) => list(nodes).includes(node) && pattern.test(text);
    return this.#next(this.#driver.logs, matches, `the log line ${pattern} of ${nodes}`);
  }

  /**
   * Resolves to the next packet between these nodes, `{ from, to, kind }`, when it is sent, even if it is
   * then dropped. Kinds are like `POST /vote`, `HTTP 200`, `tcp SYN` and `tcp data`.
   */
  sent(from, to, pattern = /./) {
    const matches = (each) =>
      list(from).includes(each.from) && list(to).includes(each.to) && pattern.test(each.kind);
    return this.#next(this.#driver.packets, matches, `the packet ${pattern} from ${from} to ${to}`);
  }

  /** Resolves to one of these nodes that has this role. The target's `role` hook is polled every 200 ms. */
  role(role, nodes = this.nodes) {
    const { view } = this.#driver.cluster;
    const find = () => view.nodes.find((node) => node.role === role && list(nodes).includes(node.id))?.id;
    return this.#until(find, `the role ${role} on ${nodes}`);
  }

  #next(events, matches, what) {
    let index = events.length;
    return this.#until(() => {
      while (index < events.length && !matches(events[index])) index++;
      return events[index];
    }, what);
  }

  async #until(find, what) {
    const found = await this.#driver.wait(find, WAIT_MS_MAX);
    if (found === undefined) throw new Error(`timed out waiting for ${what}`);
    return found;
  }
}

function linksOf(from, to) {
  const links = list(from).flatMap((a) => list(to).flatMap((b) => (a === b ? [] : [[a, b]])));
  return { nodes: list(from), links };
}

/** The generator of the script's operations. It stops the world whenever the script can continue. */
class Driver {
  cluster;
  concurrency;
  logs = [];
  packets = [];
  #queue = [];
  #waits = [];
  #hasEnded = false;

  get nowMs() {
    return this.cluster.time.nowNs() / 1e6;
  }

  /** Resolves to what `find` returns as soon as that is defined, or to undefined after `ms`. */
  wait(find, ms) {
    const endNs = this.cluster.time.nowNs() + Math.ceil(ms * 1e6);
    return new Promise((resolve) => this.#waits.push({ find, endNs, resolve }));
  }

  perform(thread, op) {
    const request = { thread, op, completion: undefined };
    this.#queue.push(request);
    return this.wait(() => request.completion, Infinity);
  }

  op(context) {
    const { thread, op } = this.#queue.find((each) => context.isFree(each.thread)) ?? {};
    if (op !== undefined) return [plannedOp(op, { thread, timeNs: context.timeNs }), this];
    if (this.#hasEnded) return null;
    const endNs = Math.min(...this.#waits.map((each) => each.endNs).filter((each) => each > context.timeNs));
    return endNs === Infinity ? 'pending' : endNs;
  }

  update(_context, { op, thread }) {
    if (op.type === 'invoke') return this;
    const index = this.#queue.findIndex((each) => each.thread === thread);
    this.#queue.splice(index, 1)[0].completion = op;
    return this;
  }

  async run(interpreter, script) {
    const { time } = this.cluster;
    const isOver = ({ find, endNs }) => find() !== undefined || time.nowNs() >= endNs;
    const end = script().finally(() => {
      this.#hasEnded = true;
    });
    end.catch(() => {});
    for (;;) {
      await new Promise(setImmediate);
      interpreter.poll();
      if (this.#hasEnded) break;
      await time.runUntil(() => this.#waits.some(isOver));
      const over = this.#waits.filter(isOver);
      this.#waits = this.#waits.filter((each) => !over.includes(each));
      for (const { find, resolve } of over) resolve(find());
    }
    await end;
    await time.runUntil(() => interpreter.finished);
  }
}

export async function runScript(input, script) {
  const catalog = new Catalog();
  const scenario = await resolveScenario(
    { on: 'sim', nemeses: NEMESES, concurrency: '4n', ...input },
    catalog,
  );
  const { target, workload, workloadOptions, nemeses, checkers, ...parts } = await assemble(
    scenario,
    catalog,
  );
  const { concurrency, seed } = scenario;
  const shared = { concurrency, seed, opTimeoutMs: scenario.opTimeoutS * 1000 };
  const driver = new Driver();
  const history = new History();
  const lines = [];
  const note = (timeNs, text) => lines.push(`${(timeNs / 1e9).toFixed(3)} ${text}`);
  const cluster = await parts.deployment.start({
    ...shared,
    target: target.plugin,
    targetPath: target.file,
    bundle: bundleWhole,
    settings: scenarioSettings(target.plugin.settings, scenario.settings),
    workload: workload.name,
    nodes: parts.nodes,
    needs: usedCapabilities({ ...parts, nemeses }),
    runDir: '',
    observers: {
      onSend: ({ from, to, message }) => driver.packets.push({ from, to, kind: messageKind(message) }),
    },
    onLog(line) {
      driver.logs.push(line);
      note(line.timeNs, `${line.node} logs: ${line.text}`);
    },
  });
  Object.assign(driver, { cluster, concurrency });
  const s = new Script(driver);
  const final = {
    op: (context) => nextOp(clients(workload.finalGenerator(workloadOptions, history)), context),
    update: () => final,
  };
  const interpreter = new Interpreter({
    ...shared,
    cluster,
    nemeses,
    generator: phases(driver, workload.finalGenerator ? final : null),
    record(op) {
      const { process, type, f, key = '', value, error = '' } = op;
      const text = `${f} ${key} ${JSON.stringify(value)} ${error}`;
      if (process !== 'nemesis')
        note(op.timeNs, `${s.clientNodes[(process % concurrency) % s.clientNodes.length]} ${type} ${text}`);
      else if (type === 'invoke') note(op.timeNs, text);
      return history.append(op);
    },
  });
  try {
    await cluster.ready();
    await driver.run(interpreter, async () => {
      await script(s);
      await Promise.all([
        s.heal(),
        s.undelay(),
        s.resume(s.nodes),
        s.fault('reset-clocks'),
        s.start(s.nodes),
      ]);
      if (workload.finalGenerator) await s.sleep(scenario.recoveryS * 1000);
    });
  } catch (error) {
    throw new Error(`${error.message}\n${lines.join('\n')}`, { cause: error });
  } finally {
    await cluster.close();
  }
  const faults = faultsOf(history, nemeses);
  const results = [
    ...runCheckers(checkers, { history, faults, logs: driver.logs }),
    ...exitResults(unexcused(cluster.exits, faults, nemeses)),
  ];
  const anomalies = results
    .filter(({ valid }) => valid === false)
    .map(({ checker, summary, anomalies: [first] }) => `${checker}: ${first?.message ?? summary}`);
  return { anomalies, results, history, story: lines.join('\n') };
}
