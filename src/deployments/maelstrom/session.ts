/**
 * What a run of Maelstrom nodes has on every deployment: the network model, the traffic counts and the logs.
 */

import type { NodeId } from '../../core/node.ts';
import { NodeFailure } from '../../core/node-failure.ts';
import { TRAITS } from '../../core/verdict/anomaly-traits.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import { withExamined } from '../../core/verdict/examined.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import { Network } from '../../runtimes/maelstrom/network.ts';
import type { ExitStatus, ViolationType } from '../../runtimes/maelstrom/node-bridge.ts';
import { NodeLog } from '../../runtimes/maelstrom/node-log.ts';
import { Traffic } from '../../runtimes/maelstrom/traffic.ts';
import type { Message } from '../../target/maelstrom/message.ts';
import type { ClusterSpec } from '../deployment.ts';
import { serverCrash } from '../server/exit-reason.ts';

const RECORDED_BODY_CHARS = 200;

export class Session {
  readonly network: Network;
  readonly traffic: Traffic;
  readonly checker: Checker;
  readonly #spec: ClusterSpec;
  readonly #nowNs: () => number;
  readonly #logs: ReadonlyMap<NodeId, NodeLog>;

  constructor(spec: ClusterSpec, nowNs: () => number) {
    const { nodes, settings, onLog } = spec;
    this.#spec = spec;
    this.#nowNs = nowNs;
    this.network = new Network(nodes, settings);
    this.traffic = new Traffic(Number(settings['max-msgs-per-op']), this.#record.bind(this));
    this.checker = {
      name: this.traffic.name,
      check: (history) => this.#ifTested(this.traffic.check(history)),
    };
    const logOf = (node: NodeId) =>
      new NodeLog((text) => onLog({ node, timeNs: nowNs(), text }), nodes.length);
    this.#logs = new Map(nodes.map((node) => [node, logOf(node)]));
  }

  logOf(node: NodeId): NodeLog {
    return this.#logs.get(node)!;
  }

  /** The error that ends the run, with the node's last lines of standard error. */
  failureOf(node: NodeId, type: ViolationType, what: string, exit?: ExitStatus): NodeFailure {
    const stderr = this.logOf(node).takeTail();
    return new NodeFailure({
      type,
      ...(type === 'node-exit' ? TRAITS.exit : TRAITS.error),
      message: `node ${node} ${what}`,
      steps: stderr.length === 0 ? ['It wrote nothing to stderr.'] : stderr.map((line) => `stderr: ${line}`),
      ...(exit && { crash: serverCrash(exit, stderr) }),
      ops: [],
      atNs: this.#nowNs(),
      detail: { node, atMs: this.#nowNs() / 1e6 },
    });
  }

  #ifTested(result: CheckResult): CheckResult {
    const [nemesis] = this.network.untested;
    if (nemesis === undefined || result.valid !== true) return result;
    const ifNone = `the nodes sent each other messages, but no "${nemesis}" fault met one; use a longer --time-limit`;
    return withExamined(result, { count: 0, unit: 'messages under faults', ifNone, isSituational: true });
  }

  #record(event: 'send' | 'recv', at: NodeId, message: Message): void {
    const { settings, onLog, onMessage } = this.#spec;
    const { id, dest: to, bodyText } = message;
    const logged = settings['log-net'];
    if (logged === event || logged === 'both')
      onLog({ node: 'net', timeNs: this.#nowNs(), text: `${event} ${message.line.trimEnd()}` });
    if (onMessage === undefined) return;
    const timeNs = this.#nowNs();
    onMessage(
      event === 'recv'
        ? { id, timeNs, at }
        : { id, timeNs, at, to, body: bodyText.slice(0, RECORDED_BODY_CHARS) },
    );
  }
}
