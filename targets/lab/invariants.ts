/** What the `testimony` checker takes on trust: the ground truth, and that reports are kept in order. */
import type { Report } from '../../checkers/testimony/index.ts';
import type { InvariantMonitor, ObservedCluster } from '../../src/index.ts';
import type { Message } from './messages.ts';
import type { LabNode } from './node.ts';

/** Parsing a report is costly, and there are few distinct experiments. */
const REPORTS_CHECKED = 20;

export function invariants(cluster: ObservedCluster<LabNode>): InvariantMonitor<LabNode, Message> {
  let checked = 0;
  return {
    onSend(_node, _to, message) {
      if (message.kind !== 'reply') return;
      const { report } = message;
      if (typeof report !== 'string' || checked++ >= REPORTS_CHECKED) return;
      const problem = problemWith(JSON.parse(report) as Report);
      if (problem !== null)
        cluster.fail({ invariant: 'ground-truth', message: `in an experiment, ${problem}` });
    },
    eventually() {
      for (const node of cluster.isFaultFree ? cluster.nodes : []) {
        const names = [...node.files().keys()];
        const last = Math.max(0, ...names.map((name) => Number(/\d+/.exec(name))));
        if (last === names.length && node.program?.status().reports === last) continue;
        const message = `the ${names.length} reports of ${node.id} are not numbered from 1 and counted`;
        cluster.fail({ invariant: 'report-numbers', message, nodes: [node.id] });
      }
    },
  };
}

function problemWith({ requests, faults }: Report): string | null {
  const answered = requests.filter(({ answeredNs }) => answeredNs !== null);
  const lost = faults.reduce((sum, fault) => sum + fault.lost, 0);
  if (answered.length + lost !== requests.length)
    return `${lost} messages were lost, but ${answered.length} of ${requests.length} requests were answered`;
  if (answered.some(({ askedNs, answeredNs }) => answeredNs! <= askedNs)) return 'a response took no time';
  return answered.some(({ f, isDone }) => f !== 'cas' && !isDone) ? 'a read or write had no effect' : null;
}
