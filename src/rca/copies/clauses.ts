/** Single statements about the copies of a write. `sentences.ts` chooses among them. */
import { isFaultOfKind } from '../../core/faults/fault-kind.ts';
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { History } from '../../core/history/history.ts';
import { recipientOf } from '../../core/history/recipient.ts';
import type { CallStack } from '../../core/program-action.ts';
import type { NodeSpan } from '../../views/node-spans.ts';
import { injectedValue } from '../conclusion/injected-value.ts';
import { stepDownText } from '../conclusion/wording/clauses.ts';
import { faultNoun } from '../conclusion/wording/faults.ts';
import {
  clipped,
  duration,
  listed,
  moment,
  nodesText,
  operationText,
  valueText,
} from '../conclusion/wording/phrases.ts';
import { type DiscardSign, earlierDiscard } from './earlier-discard.ts';
import type { Finding } from './finding.ts';
import { noticeTo, sentText } from './notice.ts';
import type { Payload } from './payload.ts';
import { sideLossOf } from './side-loss.ts';
import type { Removal, StoredCopy } from './stored-copies.ts';
import {
  type Downtime,
  type Holding,
  isHeld,
  isLoss,
  type Loss,
  type ProcessEnd,
  type Trail,
} from './trail.ts';
import { NEVER, type Transfer } from './transfers.ts';

/** The position of the code that made a call. Undefined for a native program. */
export type SiteOf = (stack: CallStack) => string | undefined;

type Discard = Extract<Loss, { readonly state: 'removed' }>;

const ENDS: Readonly<Record<ProcessEnd, string>> = {
  power: 'a power failure',
  kill: 'a kill',
  stop: 'a stop',
  exit: 'an exit',
};
const DISCARDS: Readonly<Partial<Record<Removal, string>>> = {
  overwritten: 'partly overwritten',
  truncated: 'truncated',
  deleted: 'deleted',
  replaced: 'replaced',
};
const VALUE_CHARS_MAX = 24;
const MESSAGE_CHARS_MAX = 100;
/** An election or a message that is this recent may explain what a node did. */
const RECENT_MS = 1000;

/** `"write 3" on key 0`, or for a step of a transaction `the write of 3 on key 0 ("txn", op 12)` */
export function writeText(history: History, { op, key, value }: Payload): string {
  if (valueText(history.valueAt(op)) !== undefined) return operationText(history, op);
  const place = key === undefined ? '' : ` on key ${key}`;
  return `the write of ${clipped(String(value), VALUE_CHARS_MAX)}${place} ("${history.fAt(op)}", op ${op})`;
}

/** Such as `lost it in a power failure`. */
export function lossText(loss: Loss, it: string = 'it', mayBeEarlier = false): string {
  if (loss.state === 'lost') return `lost ${it} ${mayBeEarlier ? 'no later than ' : ''}in ${ENDS[loss.end]}`;
  if (loss.removal === 'wipe') return `lost ${it} when a fault erased the disk`;
  const discard = DISCARDS[loss.removal];
  return discard ? `dropped its copy (file ${discard})` : `lost ${it} in ${ENDS.power}`;
}

function lossDetail(loss: Loss): string {
  if (loss.state === 'lost') return ', when it was only in memory';
  const { path } = loss.copy.file;
  if (loss.removal === 'power') return `, because the write to ${path} was not synced`;
  return loss.removal === 'name' ? `, because the name of ${path} was not synced` : '';
}

/** A clause about a one-way fault that hit the node's messages to the senders, and spared their messages. */
function direction({ links }: FaultRecord, node: string, senders: readonly string[]): string {
  if (links === undefined || links.some(([from, to]) => senders.includes(from!) && to === node)) return '';
  const receivers = senders.filter((sender) => links.some(([from, to]) => from === node && to === sender));
  return receivers.length === 0
    ? ''
    : `, which affected only the direction from ${node} to ${listed(receivers)}`;
}

export class Clauses {
  readonly #finding: Finding;
  readonly #trail: Trail;
  readonly #history: History;
  readonly #faults: readonly FaultRecord[];
  readonly #siteOf: SiteOf;
  /** The terms whose end a clause has already stated. */
  readonly #endedTerms = new Set<NodeSpan>();

  constructor(finding: Finding, faults: readonly FaultRecord[], siteOf: SiteOf) {
    this.#finding = finding;
    this.#trail = finding.trail;
    this.#history = finding.trail.differences.history;
    this.#faults = faults;
    this.#siteOf = siteOf;
  }

  exposure(): string {
    const { exposure, suspect } = this.#finding;
    const { from, sent } = exposure.response;
    const write = writeText(this.#history, suspect);
    const own = this.#history.outcomeOf(suspect.op) === 'ok' ? `acknowledged ${write}` : `rejected ${write}`;
    const what = exposure.op === suspect.op ? own : `showed ${write} to a client`;
    // The history has the later time at which the client received that response.
    return `${this.#withRole(from, sent)} ${what} in a response sent at ${this.#time(sent)}${this.#site(sent)}`;
  }

  /** Which nodes had the write at its exposure. This clause continues `exposure`. */
  spread(showsSyncs: boolean): string {
    const trail = this.#trail;
    const { from, sent } = this.#finding.exposure.response;
    const inState = (...states: Holding['state'][]): string[] =>
      trail.nodes.filter((node) => states.includes(trail.holding(node, sent).state));
    const [holders, stored, synced] = [
      trail.holders(sent),
      inState('written', 'durable'),
      inState('durable'),
    ];
    const some = (nodes: string[]): string => {
      const names = nodesText(nodes, trail.nodes, this.#leaderAt(sent));
      return nodes.length < trail.nodes.length ? `only ${names}` : names;
    };
    if (holders.length === 0) return ', when no node had it any more';
    const isAlone = holders.length === 1 && holders[0] === from;
    if (trail.nodes.length === 1) return showsSyncs && synced.length === 0 ? ', before it had synced it' : '';
    const received = isAlone ? 'no other node had it' : `${some(holders)} had received it`;
    if (showsSyncs && synced.length === 0)
      return `, when ${received} and ${isAlone ? `${from} had not` : 'no node had'} synced it`;
    if (showsSyncs && !synced.includes(from) && synced.length === trail.nodes.length - 1)
      return `, when ${nodesText(synced, trail.nodes)} had synced it but ${from} had not`;
    if (showsSyncs && !isAlone) return `, when ${some(synced)} had synced it`;
    // The time of a write to a mapped file is not known.
    return `, when ${!trail.hasMappedCopy && stored.length > 0 && !isAlone ? `${some(stored)} had written it to a file` : received}`;
  }

  /** Nodes that have lost the value in the same way and at the same time share a clause. */
  losses(losses: readonly (readonly [node: string, loss: Loss])[]): string[] {
    const groups = new Map<string | Discard, string[]>();
    for (const [node, loss] of losses.toSorted(([, a], [, b]) => a.at - b.at)) {
      if (loss.state === 'removed' && loss.removal in DISCARDS) {
        groups.set(loss, [node]);
        continue;
      }
      // After a sentence about an election, "it" would seem to mean the leadership.
      const it = 'election' in this.#finding ? 'the write' : 'it';
      const sign = earlierDiscard(this.#finding, node, loss);
      const detail = sign === undefined ? lossDetail(loss) : this.#discardSign(sign);
      const text = `${lossText(loss, it, sign !== undefined)} at ${this.#time(loss.at)}${detail}`;
      groups.set(text, [...(groups.get(text) ?? []), node]);
    }
    return [...groups].flatMap(([how, nodes]) =>
      typeof how === 'string'
        ? `${nodesText(nodes, this.#trail.nodes)} ${how}`
        : this.#discard(nodes[0]!, how),
    );
  }

  #discardSign({ at, sender }: DiscardSign): string {
    const time = this.#time(at);
    return sender === undefined
      ? `, and its reads had lacked the write since ${time}; its log may show why`
      : `, and may have discarded the write after hearing from ${sender}, which lacked it, at ${time}`;
  }

  /** Empty if there is no term, or if an earlier clause has stated its end. */
  stepDown(term: NodeSpan | undefined): string[] {
    if (term === undefined || this.#endedTerms.has(term)) return [];
    this.#endedTerms.add(term);
    return [stepDownText(term)];
  }

  /** The program itself has removed the value from its last file. */
  #discard(node: string, { at, copy, removal }: Discard): string[] {
    const term = this.#finding.leaders.stepDown(node, copy.written, at);
    const last = this.#promptOf(node, at);
    const sender = last && this.#trail.holding(last.from, last.sent);
    const lacked = sender && isLoss(sender) ? 'no longer had' : 'lacked';
    const prompt =
      sender && !isHeld(sender) ? `, after a message from ${last.from}, which ${lacked} the write` : '';
    const stored = `${copy.isMapped ? 'by' : 'at'} ${this.#time(copy.written)} in the file ${copy.file.path}`;
    return [
      ...this.stepDown(term),
      `${node} dropped its copy of the write at ${this.#time(at)}${prompt}`,
      `${node} had stored that copy ${stored}, and dropped it when that file was ${DISCARDS[removal]}${this.#site(at)}`,
    ];
  }

  /** The last message before this moment from the only recent sender, or from the newest other leader. */
  #promptOf(node: string, at: number): Transfer | undefined {
    const { transfers, nodes, differences } = this.#trail;
    const since = differences.momentAt(differences.msAt(at) - RECENT_MS);
    const recent = transfers.filter(
      ({ from, to, received }) =>
        to === node && from !== node && nodes.includes(from) && received > since && received < at,
    );
    const senders = [...new Set(recent.map(({ from }) => from))];
    // Nodes exchange heartbeats all the time, so the last of several senders may be a bystander.
    const otherLeader = this.#finding.leaders.begunBy(at).findLast((term) => term.node !== node);
    const sender = senders.length === 1 ? senders[0] : otherLeader?.node;
    return recent.findLast(({ from }) => from === sender);
  }

  /** What the node had of the write when the copies are counted. Empty if it had lost the write. */
  state(node: string): string[] {
    const holding = this.#trail.holding(node, this.#finding.at);
    if (holding.state === 'never') return [this.#absence(node), ...this.#notice(node)];
    if (isLoss(holding)) return [];
    if (holding.state === 'relayed') return [`${node} had only passed the request on to ${holding.to}`];
    if (holding.state === 'memory') return [`${node} had received it at ${this.#time(holding.since)}`];
    const { file, isMapped } = holding.copy;
    const did = holding.state === 'durable' ? 'synced' : 'written';
    return [`${node} had ${did} it to ${file.path} ${isMapped ? 'by' : 'at'} ${this.#time(holding.since)}`];
  }

  /** The experiment finds every message that depends on the value, and cannot tell which ones contain it. */
  dependentMessage({ from, to, received }: Transfer): string {
    return (
      `at ${this.#time(received)}, ${to} received a message from ${from} that had either the value ` +
      'or only data about it, such as a checksum or a size'
    );
  }

  #absence(node: string): string {
    const trail = this.#trail;
    const { at, suspect, exposure } = this.#finding;
    const [attempt, ...retries] = trail.carriers.filter(
      ({ from, to, sent }) => to === node && sent < at && trail.nodes.includes(from),
    );
    if (attempt === undefined) {
      const [invoked, { sent }] = [trail.differences.invokedAt(suspect.op), exposure.response];
      const firstHolders = trail.holders(sent);
      const obstacle = this.#obstacle(node, firstHolders, invoked, sent);
      const later = trail.holders(at).filter((each) => !firstHolders.includes(each));
      const spread =
        later.length === 0 ? '' : `${nodesText(later, trail.nodes)} received the write later, but `;
      return `${spread}no node had sent ${spread ? 'it' : 'the write'} to ${node}${obstacle && ` (the write came ${obstacle})`}`;
    }
    const { from, sent } = attempt;
    const obstacle = this.#obstacle(node, [from], sent, sent);
    const arrival = trail.receiptsOf(node, NEVER).find(({ received }) => received > at);
    const fate = arrival ? `received it only at ${this.#time(arrival.received)}` : 'had not received it';
    const sending = `${from} sent it to ${node} at ${this.#time(sent)}`;
    // TCP repeats a lost packet by itself.
    const isUnrepeated = !arrival && retries.length === 0 && trail.differences.actions[sent]!.kind !== 'send';
    const repeat = isUnrepeated ? ', and no node had sent it again' : '';
    return `${sending}${obstacle && `, ${obstacle}`}, but ${node} ${fate}${repeat}`;
  }

  #notice(node: string): string[] {
    const notice = noticeTo(node, this.#finding);
    if (notice === undefined) return [];
    const { at, exposure, path } = this.#finding;
    const { from, sent, received } = notice;
    const text = clipped(sentText(this.#trail.differences.actions[sent]!), MESSAGE_CHARS_MAX);
    const obstacle = received < at ? '' : this.#obstacle(node, [from], sent, sent);
    const sending =
      `because of that write, ${from} sent ${node} a message without the value ` +
      `at ${this.#time(sent)}${obstacle && `, ${obstacle}`}: \`${text}\`${this.#site(sent)}`;
    if (received > exposure.response.sent)
      return [sending, `the write was acknowledged before ${node} had received that message`];
    const old = path?.returned?.trail.holding(node, at);
    const isInFile = (old?.state === 'written' || old?.state === 'durable') && old.copy.written < received;
    const kept = isInFile ? `, but still had the older value in ${old.copy.file.path}` : '';
    return [sending, `${node} had received that message at ${this.#time(received)}${kept}`];
  }

  /** What hindered messages to the node in the period; empty if nothing is known to have. */
  #obstacle(node: string, senders: readonly string[], from: number, until: number): string {
    const { differences } = this.#trail;
    const downtime = this.#trail.downtimesOf(node).find((each) => each.from <= until && each.until >= from);
    if (downtime) return `while ${node} was down after ${this.#crash(downtime)}`;
    const isOnLink = (link: unknown): boolean =>
      Array.isArray(link) && link.includes(node) && senders.some((sender) => link.includes(sender));
    const fault = this.#faults.findLast((each) => {
      if (each.atMs > differences.msAt(until)) return false;
      if (isFaultOfKind(each, 'pause')) return each.nodes.includes(node);
      return [injectedValue(this.#history, each).links].flat().some(isOnLink);
    });
    if (fault === undefined) return '';
    const { atMs, untilMs } = fault;
    const isOver = (untilMs ?? NEVER) < differences.msAt(this.#finding.at);
    const name = `the ${faultNoun(fault)} ${isOver ? `from ${moment(atMs)} to ${moment(untilMs!)}` : `that began at ${moment(atMs)}`}`;
    if ((untilMs ?? NEVER) >= differences.msAt(from))
      return `during ${name}${direction(fault, node, senders)}`;
    // TCP waits ever longer between its retransmissions, so a link stays silent after a heal.
    const healed = differences.momentAt(untilMs!);
    const hasRecovered = this.#trail.transfers.some(
      (each) =>
        each.to === node && senders.includes(each.from) && each.received > healed && each.received < until,
    );
    return hasRecovered ? '' : `before their link had recovered from ${name}`;
  }

  /** A copy that a power failure took from the node in this downtime, although another copy survived. */
  partialLoss(node: string, { from, until }: Downtime): string[] {
    const isLost = ({ removed, removal }: StoredCopy): boolean =>
      removed >= from && removed <= until && (removal === 'power' || removal === 'name');
    const copy = this.#trail.filesOf(node).find(isLost);
    return copy === undefined ? [] : [`that took the copy in ${copy.file.path}, which was not durable`];
  }

  sideLoss(node: string): string[] {
    const loss = sideLossOf(this.#finding, node);
    if (loss === undefined) return [];
    const { copy, at, paths } = loss;
    return [
      `${node} kept its copy in ${copy.file.path}, but a power failure at ${this.#time(at)} ` +
        `undid its unsynced change of ${listed(paths)}, which it had made at the same time`,
    ];
  }

  restart(node: string, downtime: Downtime): string {
    return `${node} restarted at ${this.#time(downtime.until)}, after ${this.#crash(downtime)}`;
  }

  /** `trail` is that of the value in the message. */
  sending(transfer: Transfer, what: string, trail: Trail): string {
    const { from, to, sent } = transfer;
    const sender = this.#sender(transfer);
    const isSameSender = (each: Transfer): boolean => this.#sender(each) === sender && each.sent < sent;
    const again = trail.carriers.some(isSameSender) ? ' again' : '';
    const site = sender === from ? this.#site(sent) : '';
    return `${sender} sent ${what}${again} at ${this.#time(sent)}, to ${to}${site}`;
  }

  storedTwice(node: string, [first, second]: Extract<Finding, { kind: 'repeated' }>['copies']): string[] {
    return [
      `${node} wrote it to ${first.file.path} at ${this.#time(first.written)}`,
      `${node} wrote it to that file again at ${this.#time(second.written)}${this.#site(second.written)}`,
    ];
  }

  election({ node, fromMs, isObserved }: NodeSpan): string {
    return `${node} became the leader ${isObserved ? 'by' : 'at'} ${moment(fromMs)}`;
  }

  /** A restarted node may have been elected again, or may only have started in its former role. */
  comeback(term: NodeSpan): string {
    const { node, fromMs, isObserved } = term;
    const { leaders } = this.#finding;
    const { differences } = this.#trail;
    const previous = leaders.previousOf(term)!;
    const downtime = this.#trail
      .downtimesOf(node)
      .findLast(
        ({ until }) =>
          until !== NEVER && differences.msAt(until) > previous.fromMs && differences.msAt(until) <= fromMs,
      );
    const rival = leaders.rivalOf(term);
    const subject = downtime === undefined ? node : `${this.restart(node, downtime)}, and`;
    const despite = rival && `, although ${rival.node} had claimed that role since ${moment(rival.fromMs)}`;
    return `${subject} claimed to lead again ${isObserved ? 'by' : 'at'} ${moment(fromMs)}${despite ?? ''}`;
  }

  /** Whose state the observer got. Empty if that is not known. */
  read(election?: NodeSpan): string[] {
    const { path, suspect } = this.#finding;
    if (path?.sources === undefined) return [];
    const { response, sources, isLocal } = path;
    const { from, sent } = response;
    const sinceMs = this.#trail.differences.msAt(sent) - (election?.fromMs ?? NEVER);
    const isRecent = sinceMs >= 0 && sinceMs < RECENT_MS && !election!.isObserved;
    const when = isRecent ? `${duration(sinceMs)} later` : `at ${this.#time(sent)}`;
    const others = sources.filter((node) => node !== from);
    const isDiscarded = this.#finding.kind === 'not-applied' && path.later?.hasWrite === false;
    // No other node could have helped a node that has the write and never shows it.
    const isAlone = isLocal && this.#trail.nodes.length > 1 && !isDiscarded;
    const alone = isAlone ? ', without hearing from another node' : '';
    const state = others.length > 0 ? `the state of ${listed(others)}` : `its own state${alone}`;
    const server = election?.node === from ? from : this.#withRole(from, sent);
    const observer = suspect.observer!;
    const read = this.#history.accessAt(observer) === 'read' ? 'read' : `"${this.#history.fAt(observer)}"`;
    return [`${when}, ${server} answered the ${read} from ${state}${this.#site(sent)}`];
  }

  rival(op: number): string {
    const node = recipientOf(this.#history, op);
    const sending = `process ${this.#history.processAt(op)} sent${node === undefined ? '' : ` to ${node}`}`;
    const write = operationText(this.#history, op);
    return `the failure needs another write, ${write}, which ${sending} at the same time`;
  }

  laterRead(): string[] {
    const { afterMs, hasWrite } = this.#finding.path?.later ?? {};
    if (afterMs === undefined) return [];
    const result = hasWrite ? 'returned the write' : 'still lacked the write';
    return [`in a replay, the same read ${duration(afterMs)} later ${result}`];
  }

  #sender({ from }: Transfer): string {
    return this.#trail.nodes.includes(from) ? from : 'a client';
  }

  #crash({ end, from }: Downtime): string {
    return `${ENDS[end]} at ${this.#time(from)}`;
  }

  #leaderAt(at: number): string | undefined {
    const [term, ...rivals] = this.#finding.leaders.at(at);
    return rivals.length === 0 ? term?.node : undefined;
  }

  /** A polled role may be out of date, so only a logged one makes a node a follower. */
  #withRole(node: string, at: number): string {
    const leader = this.#leaderAt(at);
    const [term] = this.#finding.leaders.at(at);
    const isFollower = leader !== undefined && leader !== node && !term!.isObserved;
    return isFollower ? `the follower ${node}` : nodesText([node], this.#trail.nodes, leader);
  }

  #time(at: number): string {
    return moment(this.#trail.differences.msAt(at));
  }

  /** The frames that both responses begin with are those of a function that sends every response. */
  #site(at: number): string {
    const { actions } = this.#trail.differences;
    const { exposure, path } = this.#finding;
    const { stack } = actions[at]!;
    const responses = [exposure.response.sent, path?.response.sent ?? at];
    const other = responses.includes(at) ? actions[responses.find((each) => each !== at) ?? -1]?.stack : [];
    const own = stack.findIndex(({ file, line }, i) => file !== other?.[i]?.file || line !== other[i]?.line);
    const site = this.#siteOf(stack.slice(Math.max(0, own)));
    return site === undefined ? '' : ` (${site})`;
  }
}
