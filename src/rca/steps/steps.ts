/** Turns the actions of a run into the steps that `explain` shows. */
import type { FaultRecord } from '../../core/faults/faults.ts';
import { isClientErrorLine } from '../../core/harness-lines.ts';
import { type History, NONE } from '../../core/history/history.ts';
import { withMessagesFolded } from '../../core/log-messages.ts';
import type { NodeHappening } from '../../core/node-event.ts';
import type { ProgramAction } from '../../core/program-action.ts';
import type { SentMessage } from '../../core/sent-message.ts';
import type { StackFrame } from '../../core/stack.ts';
import { isLandmark, type RunSteps, type SourceFrame, type Step } from '../../views/steps.ts';
import { endingText, processLane, readableAssertions } from '../lamport-diagram.ts';
import { eventText } from '../plain-text.ts';
import { siteChooser } from './call-sites.ts';
import { type FileDescriber, fileDescriber } from './database-files.ts';
import type { Draft } from './draft.ts';
import { envMessagesOf } from './env-messages.ts';
import { fileSteps, preventedCallText } from './file-steps.ts';
import { HistorySteps } from './history-steps.ts';
import { withoutInheritedReads } from './inherited-reads.ts';
import { type Evidence, withKeyStepsMarked, withKeyStepsShown } from './key-steps.ts';
import { messageSteps } from './message-steps.ts';
import { type Message, messagesOf } from './messages.ts';
import { nativeNodesOf, withBurstsFolded, withoutNativeReads } from './native.ts';
import { limited } from './payload.ts';
import { withRepeatsFolded } from './repeats.ts';
import { stallSteps } from './stall-steps.ts';
import { hitSteps, withArmingsAsRoutine, withHitCallsMarked } from './step-fault-steps.ts';
import { notableHits, tracedHits } from './step-hits.ts';
import { withOthersFolded, withWitnessMarked } from './witness-steps.ts';

export interface StepsInput {
  readonly actions: readonly ProgramAction[];
  readonly history: History;
  readonly faults: readonly FaultRecord[];
  readonly nodes: readonly string[];
  /** History indices of the anomaly. */
  readonly witness: readonly number[];
  /** When the anomaly is complete; undefined if that is unknown. */
  readonly untilNs: number | undefined;
  /** The messages whose fate decides the failure. */
  readonly decisive?: readonly SentMessage[];
  readonly evidence?: Evidence | undefined;
  /** Set for a real run, whose messages are already decoded. */
  readonly wire?: { readonly messages: readonly Message[] } | undefined;
  /** Finds the user's source of a frame. */
  readonly locate: (frame: StackFrame) => SourceFrame;
}

const STEPS_MAX = 2000;
const ANCHORS_MAX = 50;
/** Of more messages than this, only the last ones and those of the witness become steps. */
const MESSAGES_MAX = 10_000;
/** A node may replicate a write only after it has responded. */
const AFTERMATH_MS = 20;
const STARTUP_MS = 20;

export function stepsOf(input: StepsInput): RunSteps {
  const { history, decisive = [], evidence = { cited: [], related: [] } } = input;
  const actions = withoutNativeReads(input.actions);
  const native = nativeNodesOf(actions);
  const invocationOf = (index: number) =>
    history.typeAt(index) === 'invoke' ? index : history.pairOf(index);
  const witness = new Set(input.witness.map(invocationOf));
  const orders = actions.flatMap(({ kind }, order) => (kind === 'history' ? [order] : []));
  const onEnv = envMessagesOf(actions);
  const messages = [...(input.wire?.messages ?? messagesOf(actions)), ...onEnv];
  // Maelstrom's services are no clients.
  const nodes = [...new Set([...input.nodes, ...onEnv.map(({ from }) => from)])].filter(
    (id) => id !== 'client',
  );
  const describeFile = fileDescriber(input.actions);
  const files = fileSteps(
    actions,
    native,
    evidence.cited.map(({ at }) => at),
    describeFile,
  );
  const [{ faults }, { writes }] = [input, files];
  const ofProcesses = actions.flatMap((action, order) => processSteps(action, order, describeFile));
  const operations = new HistorySteps({
    history,
    orders,
    nodes,
    witness,
    faults,
    messages,
    writes,
    stops: ofProcesses.filter(({ kind }) => kind === 'stop'),
    isPartial: input.wire !== undefined,
  });
  const others = withRealStarts(
    inOrder([...withArmingsAsRoutine(operations.steps(), faults), ...files.steps, ...ofProcesses]),
  );
  const relevant = relevantMessages(messages, witness, evidence, input);
  const deciding = new Set(decisive.map(({ from, to, sentNs }) => `${[from, to]} ${sentNs / 1e6}`));
  const sent = messageSteps(relevant, others, operations.absorbed).map(
    (step): Draft => (deciding.has(`${step.lanes} ${step.atMs}`) ? { ...step, isDecisive: true } : step),
  );
  const ready = native.size === 0 ? -1 : actions.findIndex(({ kind }) => kind === 'ready');
  const isRoutine = routineTest({ ...input, nodes }, orders[0] ?? actions.length, ready);
  const details = logDetails(actions);
  const hits = tracedHits(history, input.faults, messages);
  const notable = notableHits(hits, history, [...witness], (input.untilNs ?? Infinity) / 1e6);
  const attributed = withoutInheritedReads([...others, ...sent], messages, nodes);
  const drafts = inOrder([
    ...attributed,
    ...hitSteps(hits, notable, actions),
    ...stallSteps(faults, actions),
  ]).map((step): Draft => {
    const { operation } = step;
    const named = (lane: string) =>
      lane === 'client' && operation !== undefined ? processLane(history.processAt(operation)) : lane;
    const isFolded = isRoutine(step) || (step.kind === 'log' && details.has(step.order));
    return { ...step, lanes: step.lanes.map(named), ...(isFolded && { isRoutine: true }) };
  });
  const isPartOfOperation = ({ operation, atMs }: Draft) => {
    const completion = operation === undefined ? NONE : history.pairOf(operation);
    return completion !== NONE && atMs <= history.timeNsAt(completion) / 1e6 + AFTERMATH_MS;
  };
  const addresses = actions.flatMap((each) =>
    each.kind === 'address' && nodes.includes(each.node) ? [{ node: each.node, address: each.address }] : [],
  );
  const isEssential = (step: Draft) =>
    isPartOfOperation(step) || isLandmark(step) || step.isDecisive === true || step.emphasis !== undefined;
  // A node's background work keeps the operation that has last woken its thread.
  const isUnrelated = (step: Draft) =>
    evidence.isComplete === true &&
    step.operation !== undefined &&
    history.outcomeOf(step.operation) === 'ok' &&
    !isPartOfOperation(step);
  const own = drafts.map((step): Draft => (isUnrelated(step) ? { ...step, operation: undefined } : step));
  const marked = withKeyStepsMarked(withWitnessMarked(own, history, witness), actions, evidence);
  const folded = withRepeatsFolded(
    withBurstsFolded(withHitCallsMarked(marked, notable), native),
    isEssential,
  );
  const { steps, frames } = finished(withKeyStepsShown(withOthersFolded(folded, witness)), input);
  return {
    steps,
    frames,
    addresses,
    omitted: drafts.length - steps.length + messages.length - relevant.length,
  };
}

function relevantMessages(
  messages: readonly Message[],
  witness: ReadonlySet<number>,
  { cited }: Evidence,
  { untilNs = Number.POSITIVE_INFINITY, wire }: StepsInput,
): Message[] {
  // A real run is not shrunk, so its cause may be long before the end of its witness.
  const citedRadius = wire ? STEPS_MAX : 0;
  const last = messages.findLastIndex(({ timeNs }) => timeNs <= untilNs);
  return messages.filter(
    ({ operation, order }, i) =>
      (i > last - MESSAGES_MAX && i <= last + STEPS_MAX) ||
      witness.has(operation ?? -1) ||
      cited.some(({ at }) => Math.abs(at - order) <= citedRadius),
  );
}

/** The heal `start` lists every node that it makes sure of, but its step names only those that were down. */
function withRealStarts(steps: readonly Draft[]): Draft[] {
  const down = new Set<string>();
  return steps.map((step) => {
    if (step.kind === 'stop') down.add(step.lanes[0]!);
    if (step.kind === 'start') down.delete(step.lanes[0]!);
    return step.isHeal && step.title === 'start'
      ? { ...step, lanes: step.lanes.filter((node) => down.has(node)) }
      : step;
  });
}

function inOrder(steps: readonly Draft[]): Draft[] {
  return steps.toSorted((a, b) => a.order - b.order);
}

/**
 * The first start, the harness's own probes, and what follows the anomaly. Native programs take longer to
 * start: until `readyOrder`.
 */
function routineTest(
  { nodes, untilNs = Number.POSITIVE_INFINITY }: StepsInput,
  firstEntryOrder: number,
  readyOrder: number,
): (step: Draft) => boolean {
  return ({ kind, order, atMs, lanes, operation, isConnect, sender, mishap, title }) => {
    if (atMs > untilNs / 1e6 || order < readyOrder) return true;
    const isStartup = order < firstEntryOrder && atMs < STARTUP_MS;
    if (kind === 'start' || kind === 'file') return isStartup && mishap !== 'lost';
    if (isStartup && isConnect) return true;
    // What a node sends to itself in an unknown protocol would only be a line of bytes.
    if (kind === 'message' && lanes[0] === lanes[1] && title === '' && !mishap) return true;
    const isWithHarness = lanes.some((lane) => !nodes.includes(lane)) || sender === 'client';
    return (kind === 'message' || kind === 'receipt') && isWithHarness && operation === undefined;
  };
}

/** The positions of the log lines that only give the details of a message, such as its stack trace. */
function logDetails(actions: readonly ProgramAction[]): Set<number> {
  const lines = actions.flatMap((action, order) => (action.kind === 'log' ? { ...action, order } : []));
  const telling = new Set(withMessagesFolded(lines));
  return new Set(lines.filter((line) => !telling.has(line)).map(({ order }) => order));
}

function processSteps(action: ProgramAction, order: number, describeFile: FileDescriber): Draft[] {
  const { node, timeNs, stack, operation } = action;
  const step = { order, atMs: timeNs / 1e6, lanes: [node], notes: [], stack, operation };
  switch (action.kind) {
    case 'log':
      return readableAssertions({ node, timeNs, text: action.text })
        .filter(({ text }) => !isClientErrorLine(text))
        .map(({ text }) => ({
          ...step,
          kind: 'log',
          title: 'log',
          body: limited(eventText(text)),
        }));
    case 'interrupted':
      return [
        {
          ...step,
          kind: 'file',
          title: preventedCallText(action, describeFile(node, action.path)),
          notes: ['the crash prevents it'],
          mishap: 'prevented',
        },
      ];
    case 'lifecycle':
      return [{ ...step, ...lifecycleOf(action.what) }];
    default:
      return [];
  }
}

function lifecycleOf(what: NodeHappening): Pick<Draft, 'kind' | 'title'> {
  if (what.kind === 'killed') return { kind: 'stop', title: endingText(what.ending) };
  return what.kind === 'started' ? { kind: 'start', title: 'starts' } : { kind: 'stop', title: 'exits' };
}

function finished(
  drafts: readonly Draft[],
  { locate, wire }: StepsInput,
): Pick<RunSteps, 'steps' | 'frames'> {
  const priorityOf = ({ kind, isRoutine, isFolded, isWitness, emphasis }: Draft) => {
    if (emphasis !== undefined) return 4;
    if (isWitness && (kind === 'operation' || kind === 'result')) return 3;
    return isRoutine ? 0 : isFolded ? 1 : 2;
  };
  // A shrunk run has its anomaly at the end. A real run keeps what is nearest to the anomaly's own steps.
  const anchors = wire ? drafts.filter((each) => priorityOf(each) >= 3).slice(-ANCHORS_MAX) : [];
  const distancesMs = new Map(
    drafts.map((each) => [
      each,
      anchors.length && Math.min(...anchors.map(({ atMs }) => Math.abs(atMs - each.atMs))),
    ]),
  );
  const kept = new Set(
    drafts
      .toSorted((a, b) => priorityOf(a) - priorityOf(b) || distancesMs.get(b)! - distancesMs.get(a)!)
      .slice(-STEPS_MAX),
  );
  const siteOf = siteChooser([...kept]);
  const frames: SourceFrame[] = [];
  const indices = new Map<string, number>();
  const indexOf = (frame: StackFrame): number => {
    const key = `${frame.file}:${frame.line}:${frame.column}`;
    if (!indices.has(key)) indices.set(key, frames.push(locate(frame)) - 1);
    return indices.get(key)!;
  };
  const steps = drafts
    .filter((draft) => kept.has(draft))
    .map((draft): Step => {
      const { order, laterResponse, requestOrder, call, isConnect, sender, stack, notes, body, ...step } =
        draft;
      const source = stack.length > 0 && { stack: stack.map(indexOf), site: siteOf(draft) };
      const later = step.emphasis && step.response === undefined && laterResponse && { laterResponse };
      return { ...step, ...later, ...(body && { body }), ...(notes.length > 0 && { notes }), ...source };
    });
  return { steps, frames };
}
