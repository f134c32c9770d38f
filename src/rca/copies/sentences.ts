/** The sentences for a finding: the acknowledgement, what became of the copies, and the read. */
import { rivalriesOf, rivalryText } from '../../core/failover/rivalry.ts';
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { NodeSpan } from '../../views/node-spans.ts';
import { listed, moment, nodesText, sentence } from '../conclusion/wording/phrases.ts';
import { Clauses, type SiteOf } from './clauses.ts';
import { discardBefore } from './earlier-discard.ts';
import type { Finding, KnownFinding } from './finding.ts';
import type { LaterRead } from './later-read.ts';
import { isByCrash, isHeld, isLoss, type Loss } from './trail.ts';
import type { Transfer } from './transfers.ts';

/** The clauses of a longer sentence become sentences of their own. */
const SENTENCE_CHARS_MAX = 200;
const LOST_UPDATE_ADVICE =
  'the cause is not confirmed; check whether both writes read the old value before either one stored its result';
const ONLY_WITH_DATA =
  'the system is not down as a whole: in a replay that reads an unused key instead, the read succeeds';
const UNREPLICATED_REASONS =
  'the mistake may be in how writes are sent or acknowledged, or in which node may lead or serve reads';

export function findingSentences(
  finding: KnownFinding,
  faults: readonly FaultRecord[],
  siteOf: SiteOf,
): string[] {
  const say = new Clauses(finding, faults, siteOf);
  const story = clausesOf(finding, say);
  return [[headlineOf(finding)], ...story, unseenDiscards(finding, say), rivalryClause(finding)]
    .filter((clauses) => clauses.length > 0)
    .flatMap((clauses) => (clauses.join('; ').length > SENTENCE_CHARS_MAX ? clauses : clauses.join('; ')))
    .map((text) => sentence(text, finding.trail.nodes));
}

function headlineOf(finding: KnownFinding): string {
  switch (finding.kind) {
    case 'lost':
      return 'Every copy of a write was lost';
    case 'forgotten':
      return `${finding.node} lost a write in a crash, and then served a read without it`;
    case 'failover': {
      const when = mayHaveLed(finding, finding.election) ? 'around the time of' : 'before';
      return `The new leader ${finding.election.node} lacked a write that had been acknowledged ${when} its election`;
    }
    case 'restarted-leader':
      return `The leader ${finding.election.node} lost a write in a crash, and led again without it after its restart`;
    case 'former-leader-write':
      return `The former leader ${finding.node} accepted a write that its successor lacked`;
    case 'former-leader-read':
      return `The former leader ${finding.node} served a read`;
    case 'shared-term':
      return `${finding.node} and ${finding.election.node} were both elected leader for term ${finding.election.term}`;
    case 'comeback': {
      const { election, successor, lacking } = finding;
      const again = `The former leader ${election.node} acted as the leader again`;
      const hasAccepted = finding.exposure.response.from === election.node && lacking === successor.node;
      const harm = hasAccepted
        ? `, and accepted a write that ${lacking} lacked`
        : `; ${lacking} lacked a write`;
      return `${again}, although ${successor.node} had taken over${harm}`;
    }
    case 'stale':
      return `A read was served by ${listed(finding.path!.sources!)}, which lacked a write`;
    case 'unreplicated':
      return `A write never reached ${listed(finding.path!.sources!)}, where a read was served; the reason is not known`;
    case 'overwritten':
      return `An older value reached ${finding.node} after a newer write`;
    case 'not-recovered':
      return `After a restart, ${finding.node} served a read without a write that was on its disk`;
    case 'applied-late':
      return `${finding.node} served a read before it had applied a write that it had received`;
    case 'not-applied':
      return `${finding.node} had received a write, but served a read without it; the reason is not known`;
    case 'concurrent':
      return 'Of two concurrent writes, only one shows in the result, as in a lost update';
    case 'unreadable':
      return 'A write could not be read after a crash had destroyed some of its data';
    case 'rejected':
      return 'A write took effect although it was reported as failed';
    case 'repeated':
      return `A write was delivered to ${finding.node} twice, and stored twice`;
  }
}

/** One list of clauses for each sentence. */
function clausesOf(finding: KnownFinding, say: Clauses): string[][] {
  const { trail, at, path } = finding;
  // A loss on a node that the read did not use explains only why no node has the write.
  const lost = (finding.kind === 'stale' || finding.kind === 'unreplicated' ? path!.sources! : trail.nodes)
    .map((node) => [node, trail.holding(node, at)] as const)
    .filter((entry): entry is [string, Loss] => isLoss(entry[1]));
  // `say` states a step-down only once, so it must not word a loss that the sentences then omit.
  const losses = (): string[] => say.losses(lost);
  const spread = [say.exposure() + say.spread(lost.some(([, loss]) => isByCrash(loss)))];
  const election = recentElection(finding);
  const elected = election === undefined ? [] : [say.election(election)];
  const missed = [...elected, ...say.read(election)];
  switch (finding.kind) {
    case 'lost':
      return [spread, [...losses(), ...neverReceived(finding)]];
    case 'failover': {
      const leader = finding.election;
      const read = path?.sources?.includes(leader.node) ? say.read(leader) : [];
      const isEarly = ([, loss]: [string, Loss]): boolean => trail.differences.msAt(loss.at) <= leader.fromMs;
      const [early, late] = [lost.filter(isEarly), lost.filter((each) => !isEarly(each))];
      const before = [...say.state(leader.node), ...say.losses(early)];
      const doubt = mayHaveLed(finding, leader) ? [unknownOrder(leader)] : [];
      return [spread, before, [say.election(leader), ...say.losses(late), ...read], doubt];
    }
    case 'restarted-leader': {
      const term = finding.election;
      const isOwn = ([node]: [string, Loss]): boolean => node === term.node;
      const read = path?.sources?.includes(term.node) ? say.read(term) : [];
      const others = [...say.losses(lost.filter((each) => !isOwn(each))), ...stillHeld(finding)];
      return [spread, say.losses(lost.filter(isOwn)), [say.comeback(term)], others, read];
    }
    case 'former-leader-write': {
      const rivalry = `${say.election(finding.election)}, but ${finding.node} had not stepped down`;
      return [spread, [rivalry, ...say.state(finding.election.node), ...losses()]];
    }
    case 'former-leader-read': {
      const rivalry = `${say.election(finding.election)}, but ${finding.node} did not step down`;
      // A former leader may have the write as an entry that it could not commit.
      const absence = isHeld(trail.holding(finding.node, at)) ? [] : say.state(finding.node);
      return [[say.exposure()], [rivalry, ...absence], say.read()];
    }
    case 'shared-term':
      return [
        [`${say.election(finding.election)}, when ${finding.node} already led that term`],
        spread,
        say.read(),
      ];
    case 'comeback': {
      const { election: term, successor, lacking } = finding;
      const since = trail.differences.momentAt(term.fromMs);
      const ended = [term, successor].flatMap(({ node }) => finding.leaders.stepDown(node, since, at) ?? []);
      const drops = losses();
      const stepDowns = ended.flatMap((each) => say.stepDown(each));
      const isFirst = trail.differences.msAt(finding.exposure.response.sent) < term.fromMs;
      const write = [spread, say.state(lacking)];
      return [
        ...write.toSpliced(isFirst ? 1 : 0, 0, [say.comeback(term)]),
        [...stepDowns, ...drops],
        say.read(),
      ];
    }
    case 'forgotten':
    case 'stale': {
      const states = path!.sources!.flatMap((node) => say.state(node));
      const kept = finding.kind === 'forgotten' ? stillHeld(finding) : [];
      return [spread, [...states, ...losses(), ...kept], missed];
    }
    case 'unreplicated':
      return [
        spread,
        path!.sources!.flatMap((node) => say.state(node)),
        [...missed, ...say.laterRead()],
        [UNREPLICATED_REASONS],
      ];
    case 'overwritten': {
      const old = say.sending(finding.origin, 'the older value', path!.returned!.trail);
      const order = `${old}, and it reached ${finding.node} after the write`;
      return [[say.exposure()], [order], say.read()];
    }
    case 'not-recovered': {
      const { node, downtime } = finding;
      const restart = [say.restart(node, downtime), ...say.partialLoss(node, downtime)].join(' ');
      return [[say.exposure()], [...say.state(node), restart], say.sideLoss(node), missed, say.laterRead()];
    }
    case 'applied-late': {
      const state = [...say.state(finding.node), ...restartSinceReceipt(finding, finding.node, say)];
      return [[say.exposure()], [...state, ...missed], say.laterRead()];
    }
    case 'not-applied': {
      const { node } = finding;
      const restart = restartSinceReceipt(finding, node, say);
      const reasons = possibleReasons(node, path?.later);
      const receipt = onlySignOfCopy(finding, node);
      if (receipt === undefined)
        return [[say.exposure()], [...say.state(node), ...restart, ...missed], say.laterRead(), [reasons]];
      const earlier = trail.holding(node, receipt.received - 1);
      const loss = isLoss(earlier) ? say.losses([[node, earlier]]) : [];
      return [
        [say.exposure()],
        [...loss, ...restart],
        [say.dependentMessage(receipt)],
        missed,
        say.laterRead(),
        [`if that message had the value, ${reasons}`],
      ];
    }
    // The node that stored both writes may be innocent, so the sentences do not dwell on its copies.
    case 'concurrent':
      return [[say.exposure()], [say.rival(finding.rival)], [LOST_UPDATE_ADVICE], say.laterRead()];
    case 'unreadable': {
      const ofFiles = lost.filter(([, loss]) => loss.state === 'removed');
      const damage = [...say.losses(ofFiles), ...trail.nodes.flatMap((node) => say.sideLoss(node))];
      return [spread, damage, [ONLY_WITH_DATA]];
    }
    case 'rejected':
      return [spread, [...elected, ...say.read(election)]];
    case 'repeated': {
      const { node, copies, origin } = finding;
      const [first, second] = say.storedTwice(node, copies);
      const downtimes = trail.nodes.includes(origin.from) ? trail.downtimesOf(origin.from) : [];
      const restart = downtimes.findLast(({ until }) => until > copies[0].written && until < origin.sent);
      const restarted = restart === undefined ? [] : [say.restart(origin.from, restart)];
      return [[say.exposure()], [first!, ...restarted, say.sending(origin, 'it', trail), second!]];
    }
  }
}

/** A former leader that rejoins as a follower often drops its own writes, but only a file would show that. */
function unseenDiscards(finding: KnownFinding, say: Clauses): string[] {
  if (!('election' in finding)) return [];
  const { trail, leaders, exposure, at } = finding;
  const { from: node, sent } = exposure.response;
  const term = leaders.stepDown(node, sent, at);
  if (term === undefined || trail.holding(node, at).state !== 'memory') return [];
  const doubt = `${node} had the write only in memory, and may have discarded it as a follower; see its log from then on`;
  return [...say.stepDown(term), doubt];
}

/** A conclusion follows one write, but a change of leader that has lost it may have lost many more. */
function rivalryClause(finding: KnownFinding): string[] {
  if (!('election' in finding)) return [];
  const { leaders, trail, election } = finding;
  const rivalry = rivalriesOf(leaders.terms, trail.differences.history).find(
    ({ fromMs }) => fromMs === election.fromMs,
  );
  return rivalry === undefined ? [] : [rivalryText(rivalry)];
}

/** Whether a term that a poll noticed after the acknowledgement may have begun before it. */
function mayHaveLed({ trail, exposure }: Finding, { earliestMs }: NodeSpan): boolean {
  return earliestMs !== undefined && earliestMs < trail.differences.msAt(exposure.response.sent);
}

function unknownOrder({ node, earliestMs }: NodeSpan): string {
  return (
    `no poll saw the role of ${node} from ${moment(earliestMs!)} until its election was noticed, ` +
    'so it may already have led at the acknowledgement; declare `leader` as a log pattern to get the exact time'
  );
}

function restartSinceReceipt({ trail, at }: Finding, node: string, say: Clauses): string[] {
  const received = trail.memoryOf(node)[0]?.from ?? at;
  const downtime = trail.downtimesOf(node).find(({ from, until }) => from > received && until < at);
  return downtime ? [say.restart(node, downtime)] : [];
}

/** The message from another node that is the only reason to count this node as a holder. */
function onlySignOfCopy({ trail, at }: Finding, node: string): Transfer | undefined {
  const holding = trail.holding(node, at);
  if (holding.state !== 'memory') return undefined;
  const receipt = trail.receiptsOf(node, at).find(({ received }) => received === holding.since);
  return receipt !== undefined && trail.nodes.includes(receipt.from) ? receipt : undefined;
}

function possibleReasons(node: string, later: LaterRead | undefined): string {
  const unapplied = later === undefined ? 'not have applied the write yet' : 'have ignored the write';
  return `${node} may ${unapplied}, or may have replaced or discarded it`;
}

/** The last election since the write, if its winner was a source of the read. */
function recentElection({ leaders, path, suspect, trail, at }: Finding): NodeSpan | undefined {
  const last = leaders.begunBy(at, path?.sources).at(-1);
  const writtenMs = trail.differences.msAt(trail.differences.invokedAt(suspect.op));
  return last && last.fromMs > writtenMs && path?.sources?.includes(last.node) ? last : undefined;
}

/** A copy in a file may be of no use, as when a restarted program ignores an unfinished transfer. */
function stillHeld(finding: Finding): string[] {
  const { trail, at } = finding;
  const holders = trail.holders(at);
  const running = holders.filter((node) =>
    trail.memoryOf(node).some(({ from, until }) => from <= at && at < until),
  );
  const inFiles = holders.flatMap((node) => {
    const holding = trail.holding(node, at);
    return 'copy' in holding && !running.includes(node)
      ? `${node} still had the value in the file ${holding.copy.file.path}`
      : [];
  });
  const doubtful = running.filter(
    (node) => trail.holding(node, at).state === 'memory' && discardBefore(finding, node, at) !== undefined,
  );
  const certain = running.filter((node) => !doubtful.includes(node));
  const about = (nodes: string[], text: string): string[] =>
    nodes.length === 0 ? [] : [`${nodesText(nodes, trail.nodes)} ${text}`];
  return [
    ...about(certain, 'still had a copy'),
    ...about(
      doubtful,
      'had received the write, but may have discarded it from memory, which faultline cannot see',
    ),
    ...inFiles,
  ];
}

function neverReceived({ trail, at }: Finding): string[] {
  const nodes = trail.nodes.filter((node) => trail.holding(node, at).state === 'never');
  return nodes.length === 0 ? [] : [`${nodesText(nodes, trail.nodes)} had never received it`];
}
