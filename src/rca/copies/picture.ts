/** The copies of a finding as the data of their picture. */
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type {
  Copies,
  CopyLane,
  CopyMark,
  CopyPeriod,
  CopyTransfer,
  HeldCopy,
  LeaderClaim,
} from '../../views/copies.ts';
import type { NodeSpan } from '../../views/node-spans.ts';
import { faultNoun } from '../conclusion/wording/faults.ts';
import { valueText } from '../conclusion/wording/phrases.ts';
import { lossText, writeText } from './clauses.ts';
import { earlierDiscard } from './earlier-discard.ts';
import type { Finding } from './finding.ts';
import { isHeld, isLoss, type Trail } from './trail.ts';
import { NEVER, type Transfer } from './transfers.ts';

const OUTCOMES: Readonly<Record<Finding['suspect']['symptom'], string>> = {
  missing: 'missed it',
  extra: 'showed it',
  unreadable: 'failed',
};

export function pictureOf(finding: Finding, faults: readonly FaultRecord[]): Copies {
  const { trail, suspect, path } = finding;
  const { differences } = trail;
  const fromMs = differences.msAt(differences.invokedAt(suspect.op));
  const last = Math.max(finding.at, finding.exposure.response.sent);
  const untilMs = differences.msAt(Math.max(last, path?.response.sent ?? last));
  const shown = <T extends { fromMs: number; untilMs: number | null }>(periods: readonly T[]): T[] =>
    periods
      .filter((each) => each.fromMs <= untilMs && (each.untilMs ?? NEVER) >= fromMs)
      .map((each) => ((each.untilMs ?? NEVER) > untilMs ? { ...each, untilMs: null } : each));
  const laneOf = (node: string): CopyLane => ({
    node,
    held: shown(heldCopies(trail, node)),
    leader: shown(
      finding.leaders.terms.filter((term) => term.node === node).map((term) => claimOf(term, untilMs)),
    ),
    down: shown(trail.downtimesOf(node).map(({ from, until }) => periodOf(trail, from, until))),
  });
  return {
    op: suspect.op,
    write: writeText(differences.history, suspect),
    fromMs,
    untilMs,
    lanes: trail.nodes.map(laneOf),
    transfers: transfersOf(finding, last),
    marks: marksOf(finding).sort((a, b) => a.atMs - b.atMs),
    faults: shown(
      faults
        // The effects of a network fault are counted when it is healed.
        .filter((each) => each.effectCount > 0 || each.untilMs === null)
        .map((each) => ({
          name: faultNoun(each),
          nodes: each.nodes,
          ...(each.links && { links: each.links }),
          fromMs: each.atMs,
          untilMs: each.untilMs,
        })),
    ),
  };
}

function claimOf(term: NodeSpan, endMs: number): LeaderClaim {
  const { fromMs, untilMs, earliestMs, lastSeenMs = Infinity } = term;
  return {
    fromMs,
    untilMs,
    ...(earliestMs !== undefined && { earliestMs }),
    ...(lastSeenMs < endMs && { lastSeenMs: Math.max(fromMs, lastSeenMs) }),
  };
}

function periodOf({ differences }: Trail, from: number, until: number): CopyPeriod {
  return { fromMs: differences.msAt(from), untilMs: until === NEVER ? null : differences.msAt(until) };
}

/** The copies of one file that follow each other without a gap make one period. */
function heldCopies(trail: Trail, node: string): HeldCopy[] {
  // A program that discards the value from its last file no longer counts as a holder.
  const discards = trail.filesOf(node).flatMap(({ removed }) => {
    const holding = removed === NEVER ? undefined : trail.holding(node, removed);
    return holding?.state === 'removed' ? holding.at : [];
  });
  const memory = trail.memoryOf(node).map(({ from, until }) => {
    const discard = discards.find(
      (at) => at > from && !trail.receiptsOf(node, until).some(({ received }) => received > at),
    );
    return { from, until: Math.min(until, discard ?? NEVER) };
  });
  const periods: { file: string; written: number; synced: number; removed: number; isMapped: boolean }[] = [];
  for (const copy of trail.filesOf(node)) {
    const { file, written, removed, isMapped } = copy;
    // Synced data was never durable if a power failure could take the name of its file.
    const synced = copy.removal === 'name' ? NEVER : copy.synced;
    const open = periods.findLast((each) => each.file === file.path && each.removed >= written);
    if (open === undefined) periods.push({ file: file.path, written, synced, removed, isMapped });
    else
      Object.assign(open, {
        synced: Math.min(open.synced, synced),
        removed: Math.max(open.removed, removed),
      });
  }
  return [
    ...memory.map(({ from, until }): HeldCopy => ({ state: 'memory', ...periodOf(trail, from, until) })),
    ...periods.flatMap(({ file, written, synced, removed, isMapped }): HeldCopy[] => [
      {
        state: 'written',
        file,
        ...periodOf(trail, written, Math.min(synced, removed)),
        ...(isMapped && { isMapped }),
      },
      ...(synced === NEVER ? [] : [{ state: 'durable' as const, file, ...periodOf(trail, synced, removed) }]),
    ]),
  ];
}

function transfersOf(finding: Finding, until: number): CopyTransfer[] {
  const { trail } = finding;
  const { differences, nodes } = trail;
  const internal = trail.carriers.filter(
    ({ from, to, sent }) => sent <= until && nodes.includes(from) && nodes.includes(to),
  );
  const isFirstMiss = ({ from, to, sent }: Transfer): boolean =>
    !isHeld(trail.holding(to, sent)) &&
    internal.find((each) => each.from === from && each.to === to)!.sent === sent;
  const isShown = (transfer: Transfer): boolean =>
    transfer.received > until
      ? isFirstMiss(transfer)
      : trail.memoryOf(transfer.to).some(({ from }) => from === transfer.received) ||
        (finding.kind === 'repeated' && finding.origin === transfer);
  return internal.filter(isShown).map(({ from, to, sent, received }) => ({
    from,
    to,
    sentMs: differences.msAt(sent),
    receivedMs: received > until ? null : differences.msAt(received),
  }));
}

function marksOf(finding: Finding): CopyMark[] {
  const { trail, suspect, exposure, path, at } = finding;
  const { differences } = trail;
  const { history } = differences;
  const mark = (kind: CopyMark['kind'], { from, sent }: Transfer, text: string): CopyMark => ({
    kind,
    node: from,
    atMs: differences.msAt(sent),
    text,
  });
  const own = history.outcomeOf(suspect.op) === 'ok' ? 'acknowledged' : 'rejected';
  const losses = trail.nodes.flatMap((node): CopyMark[] => {
    const loss = trail.holding(node, at);
    if (!isLoss(loss)) return [];
    const text = lossText(loss, 'it', earlierDiscard(finding, node, loss) !== undefined);
    return [{ kind: 'lost', node, atMs: differences.msAt(loss.at), text }];
  });
  const first =
    exposure.op === suspect.op
      ? mark(own, exposure.response, own)
      : mark('returned', exposure.response, 'returned it');
  if (path === undefined) return [first, ...losses];
  const observer = suspect.observer!;
  const isRead = history.accessAt(observer) === 'read';
  const result = isRead ? valueText(history.valueAt(history.pairOf(observer))) : undefined;
  const outcome =
    result && suspect.symptom !== 'unreadable' ? `returned ${result}` : OUTCOMES[suspect.symptom];
  return [first, ...losses, mark('bad-read', path.response, `"${history.fAt(observer)}" ${outcome}`)];
}
