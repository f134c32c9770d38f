/** What the `testimony` checker takes on trust: the ground truth, and that reports are kept in order. */
import type { Report } from '../../checkers/testimony/index.ts';
import type { InvariantMonitor, ObservedCluster } from '../../src/index.ts';
import { counted } from '../shared/invariants/wording.ts';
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
        const message =
          `${node.id} has ${counted(names.length, 'report file')}, numbered up to ${last}, and its ` +
          `status counts ${node.program?.status().reports ?? 'none'}, but all three should be equal`;
        cluster.fail({ invariant: 'report-numbers', message, nodes: [node.id] });
      }
    },
  };
}

function problemWith({ requests, faults }: Report): string | null {
  const answered = requests.filter(({ answeredNs }) => answeredNs !== null);
  const lost = faults.reduce((sum, fault) => sum + fault.lost, 0);
  if (answered.length + lost !== requests.length)
    return (
      `${answered.length} of ${requests.length} requests got a response, ` +
      `but the faults dropped ${counted(lost, 'message')}, so ${requests.length - lost} should have`
    );
  if (answered.some(({ askedNs, answeredNs }) => answeredNs! <= askedNs))
    return 'a response arrived no later than its request was sent';
  return answered.some(({ f, isDone }) => f !== 'cas' && !isDone)
    ? 'a read or write got a response, but was not executed'
    : null;
}
