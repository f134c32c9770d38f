/** Checks the events of a diagnosis against the recorded bytes, without the decoders or the stages. */
import { withoutNativeReads } from '../../../src/rca/steps/native.ts';

const ENDING_ERRORS = { refused: 'ECONNREFUSED', reset: 'ECONNRESET', 'timed-out': 'ETIMEDOUT' };

/** The whole words of a quote. A clipped word, or one that the steps have added, is not on the wire. */
function words(text) {
  const plain = text.replace(
    /\S*…\S*|\bnil\b|no rows|\d+ rows? affected|^(HTTP|ERROR|OK$|ready$)|\{[A-Z]+ [^}]*\}/g,
    ' ',
  );
  return plain.toLowerCase().match(/\w+/g) ?? [];
}

const sentText = (actions) =>
  Buffer.concat(actions.flatMap(({ data }) => data ?? []))
    .toString()
    .toLowerCase();
const contains = (actions, text) => words(text).every((word) => sentText(actions).includes(word));
const byteCount = (actions) => actions.reduce((sum, each) => sum + (each.data?.length ?? each.bytes), 0);

function crashKind({ kind, what }) {
  if (kind !== 'lifecycle' || what.kind === 'started') return undefined;
  return what.kind === 'exited' ? 'exit' : ({ power: 'power', stopped: 'stop' }[what.ending?.how] ?? 'kill');
}

/** A queued request gets the position from which the node has made an equal one. */
function hasSite({ site, node }, own, actions) {
  const [, file, line] = /^([^,]*):(\d+)/.exec(site ?? '') ?? [];
  const isQueued = own.stack.every((frame) => frame.file.includes('node_modules'));
  const stacks = isQueued
    ? actions.filter((each) => each.node === node).flatMap(({ stack }) => stack)
    : own.stack;
  return (
    site === undefined || stacks.some((frame) => frame.file.endsWith(file) && frame.line === Number(line))
  );
}

/** What both ends of the action's connection have sent and read. */
function traffic(own, actions) {
  const all = actions.filter(({ connection }) => connection === own.connection);
  const select = (kind, isOwn) => (from, until) =>
    all.filter(
      (each) =>
        each.kind === kind &&
        (each.isOpener === own.isOpener) === isOwn &&
        each.at >= from &&
        each.at < until,
    );
  const [sent, replies, delivered, read] = [
    select('send', true),
    select('send', false),
    select('receive', false),
    select('receive', true),
  ];
  return { all, sent, replies, delivered, read, peer: own.isOpener ? all[0].peer : all[0].node };
}

function hasObstacle({ obstacle: { peerCrash, ending, fault }, peer }, own, { actions, faults }) {
  const closes = traffic(own, actions).all.filter(({ kind }) => kind === 'close');
  return (
    (!peerCrash || actions.some((each) => each.node === peer && crashKind(each) === peerCrash)) &&
    (!ending ||
      closes.some(
        ({ error, isOpener }) => error === ENDING_ERRORS[ending] || (ending === 'closed' && !isOpener),
      )) &&
    (!fault || faults[fault.index] !== undefined)
  );
}

function hasFate({ fate, asOf, reply, isOfCommit, access }, own, actions) {
  const { sent, replies, delivered, read } = traffic(own, actions);
  const isAllDelivered =
    byteCount(delivered(0, asOf)) >= byteCount(sent(0, isOfCommit ? Infinity : own.at + 1));
  const answers = replies(own.at, asOf);
  const hasUnread = byteCount(read(0, asOf)) < byteCount(replies(0, asOf));
  const rest = sentText([...sent(own.at, asOf), ...answers]);
  if (fate === 'undelivered') return !isAllDelivered;
  if (fate === 'unanswered') return hasUnread || replies(sent(own.at, asOf).at(-1).at, asOf).length === 0;
  if (fate === 'reply-lost' || fate === 'partial') return answers.length > 0 && hasUnread;
  if (access === 'message' && reply === '') return isAllDelivered;
  const ending = { committed: /commit|exec/, 'rolled-back': /rollback|discard/ }[fate];
  if (fate === 'uncommitted' && /\b(commit|rollback)\b/.test(rest)) return false;
  return read(own.at, asOf).length > 0 && contains(answers, reply) && (ending?.test(rest) ?? true);
}

function isOmitted({ what, node, action, at, until, peer, file, text }, { actions }) {
  const later = actions.filter((each) => each.node === node && each.at > at && each.at < until);
  const toPeer = (each) => 'connection' in each && traffic(each, actions).peer === peer;
  if (what === 'read') return !later.some(({ call, paths }) => call === 'read' && paths[0] === file);
  if (what === 'end')
    return !/\b(commit|rollback)\b/.test(sentText(traffic(actions[action], actions).sent(action, until)));
  if (what === 'relay')
    return !later.some(
      (each) =>
        each.data && each.operation === actions[at].operation && each.operation !== undefined && toPeer(each),
    );
  if (what === 'reconnect' || what === 'notice')
    return !later.some((each) => each.kind === 'connect' && toPeer(each));
  // Other requests may do what this one has omitted.
  const own = later.filter(
    ({ data, operation }) => data !== undefined && operation === actions[at].operation,
  );
  if (what === 'call') return !own.some((each) => actions[at].kind !== 'lifecycle' && contains([each], text));
  if (what === 'use')
    return (
      new Set(later.filter((each) => each.kind === 'send' && toPeer(each)).map(({ operation }) => operation))
        .size <= 1
    );
  const whole = actions.filter(
    (each) => each.node === node && each.at < until && each.data && each.operation === actions[at].operation,
  );
  return !whole.some((each) => (what === 'ask' ? toPeer(each) : each.call === 'write' && !each.error));
}

/** Each check takes the event, its own action and the run. */
const CHECKS = {
  call(event, own, run) {
    const { sent, peer } = traffic(own, run.actions);
    // A prepared statement's text was sent earlier than its values.
    const isQuoted =
      own.kind === 'connect' ||
      contains(
        sent(0, sent(own.at, Infinity).findLast(({ timeNs }) => timeNs === own.timeNs).at + 1),
        event.text.replace(/^(startup|login) as/, ''),
      );
    return (
      peer === event.peer &&
      isQuoted &&
      (own.kind === 'connect' || hasFate(event, own, run.actions)) &&
      hasObstacle(event, own, run) &&
      hasSite(event, own, run.actions)
    );
  },
  reply: (event, own, { actions }) =>
    actions[event.at].kind === 'receive' &&
    contains([own], event.text) &&
    contains(traffic(own, actions).replies(own.at, event.at), event.reply),
  file: (event, own, { actions }) =>
    (own.bytes === 0 ? 'truncate' : own.call) === event.call &&
    own.error === event.error &&
    (!event.isEmpty || own.data.length === 0) &&
    event.files.every((name, i) => name === own.paths[i] || name.includes("'s ")) &&
    contains([own], event.text) &&
    hasSite(event, own, actions),
  response: ({ operation, outcome, result }, own, { history }) =>
    own.kind === 'send' &&
    history.outcomeOf(operation.index) === outcome &&
    JSON.stringify(history.valueAt(history.pairOf(operation.index)) ?? null).startsWith(
      result?.replace(/…$/, '') ?? '',
    ),
  crash: ({ how, prevented, node }, own, { actions }) =>
    crashKind(own) === how &&
    (!prevented || actions.some((each) => each.kind === 'interrupted' && each.node === node)),
  loss: ({ what, newDirectory }, { losses = [] }) =>
    losses.some(
      ({ isNameLost, before, after, revertedDirectory }) =>
        ({
          write: true,
          'write-and-name': isNameLost,
          part: after?.length > 0,
          name: after === null,
          rename: isNameLost && after !== null,
          deletion: before === null && after !== null,
        })[what] && (newDirectory ?? revertedDirectory) === revertedDirectory,
    ),
  expiry: ({ key, ttlMs, atMs }, own) =>
    contains([own], key) &&
    (ttlMs === undefined ? /del|unlink/.test(sentText([own])) : atMs >= own.timeNs / 1e6 + ttlMs),
  disconnect: (event, own, run) => own.kind === 'close' && hasObstacle(event, own, run),
  reconnect: ({ peer, isAnswered }, own, { actions }) =>
    own.peer === peer && traffic(own, actions).read(0, Infinity).length > 0 === isAnswered,
  overlap: ({ operation, other }, _, { history }) =>
    operation.index < history.pairOf(other.index) && other.index < history.pairOf(operation.index),
  unused: ({ peer }, own, { actions }) => own.kind === 'close' && traffic(own, actions).peer === peer,
  omission: (event, _, run) => isOmitted(event, run),
};

/** Throws at the first event that is false or out of order, and if a fault of a minimal run is left out. */
export function expectTrueDiagnosis({ events, main, otherFaults, logLine }, record): void {
  const actions = withoutNativeReads(record.actions).map((action, at) => ({ ...action, at }));
  events.forEach((event, i) => {
    const own = actions[event.action];
    const isOfNode = own.node === event.node || ['omission', 'expiry', 'disconnect'].includes(event.kind);
    const isNamed = event.operation?.name.includes(record.history.fAt(event.operation.index)) ?? true;
    const isDated = event.kind === 'expiry' || actions[event.at].timeNs / 1e6 === event.atMs;
    const isInOrder = event.atMs >= (events[i - 1]?.atMs ?? 0);
    if (
      !(isOfNode && isNamed && isDated && isInOrder && CHECKS[event.kind](event, own, { ...record, actions }))
    )
      throw new Error(`This event is false: ${JSON.stringify(event)}`);
  });
  const numbered = events.filter(({ connection }) => connection !== undefined);
  const ids = [...new Set(numbered.map(({ action }) => actions[action].connection))];
  if (numbered.some(({ action, connection }) => ids[connection - 1] !== actions[action].connection))
    throw new Error('The number of a connection is false');
  const isLogged = ({ kind, node, text, timeNs }) =>
    kind === 'log' && node === logLine.node && text === logLine.text && timeNs === logLine.timeNs;
  if (logLine && !actions.some(isLogged)) throw new Error('The log line is false');
  if (!events.some(({ action }) => action === main.action)) throw new Error('The main event is omitted');
  const named = [
    ...events.flatMap(({ faults = [] }) => faults),
    ...(otherFaults?.labels ?? []).map(({ index }) => index),
  ];
  if (otherFaults?.areNeeded && !record.isMinimal) throw new Error('That the faults are needed is false');
  if (record.isMinimal && new Set(named).size !== record.faults.length) throw new Error('A fault is omitted');
}
