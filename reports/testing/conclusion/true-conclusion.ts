/**
 * Checks the text of a conclusion against the run, without the code that selected its facts. A clause that no
 * rule recognizes is an error, so new wording needs a new rule.
 */
import { expect } from 'vitest';
import type { Anomaly } from '../../../src/index.ts';
import type { ConclusionInput } from '../../../src/rca/conclusion/conclusion.ts';
import { isTime, type PlainOp, PlainOps } from '../plain-ops.ts';
import { expectGrammatical } from '../sentence-oracle.ts';
import { DURATION, isDuration } from './durations.ts';
import { describesFault } from './fault-oracle.ts';
import { expectTrueMechanism } from './mechanism/true-mechanism.ts';
import { hitsDescribedBy, stepHitsOf } from './step-fault-oracle.ts';

interface Run extends ConclusionInput {
  readonly witness: readonly PlainOp[];
}

/** Returns the times, in milliseconds, of the recorded events that the clause describes. */
type Rule = readonly [pattern: RegExp, timesOf: (groups: string[], run: Run) => number[]];

const OP = String.raw`("[^"]*"(?: \(op \d+\))?(?: on key \S*[^\s,])?(?: at (?![\d.]+ s|that )\S+)?)`;
const WHEN = new RegExp(`\\b(?:at|by|between) (\\d+\\.\\d{3}) s|(${DURATION}) later|at that moment`);
const CAVEAT = / \((?:(?:among ([^)]*), )?not confirmed as the cause|also unconfirmed)\)/;
/** Only a mechanism cites a statement or a source line, or names an operation without quotes. */
const MECHANISM = /`|:\d+\)|the timestamp \d|after its restart|acknowledged (?!"|the retried)/;
const NECESSARY = ' (one of these faults)';

/** The operations of the witness that `"write 3" on key 0 at n1` may stand for. */
function opsLike(text: string, { witness }: Run): PlainOp[] {
  const [, call, index, key, node] = /^"(.*)"(?: \(op (\d+)\))?(?: on key (\S+))?(?: at (\S+))?$/.exec(text)!;
  return witness.filter((op) => {
    const argument =
      index !== undefined || (op.value ?? null) === null ? '' : JSON.stringify(op.value).replaceAll('"', '');
    const isSame = call === `${op.f} ${argument}`.trimEnd() && key === op.key?.toString();
    return isSame && Number(index ?? op.index) === op.index && (node ?? op.node) === op.node;
  });
}

const endMs = ({ toS }: PlainOp): number => 1000 * toS!;

const RULES: readonly Rule[] = [
  [/^the failure needs no fault$/, (_, { faults }) => (faults.length === 0 ? [0] : [])],
  [
    /^the failure came before the first fault$/,
    (_, run) => (run.faults.every(({ atMs }) => atMs > failureMs(run)) ? [0] : []),
  ],
  [
    /^(this run needs )?(.*?)(?:,| w\w+) injected (?:between \S+ s and|at) (\S+) s(?:, to fail| \(whether)/,
    ([needs, counts, until], run) => {
      const faults = earlierFaults(run);
      const isTrue = totalOf(counts!) === faults.length && isTime(until!, faults.at(-1)!.atMs / 1000);
      return isTrue && (needs === undefined || run.isMinimal) ? [faults[0]!.atMs] : [];
    },
  ],
  [
    /^(\S+) was elected leader .*?(?: while (\S+) stayed leader too)?$/,
    ([leader, rival], { logs }) => {
      const roles = logs.filter(({ text }) => text.startsWith('became-'));
      const leads = (who: string, atNs: number) =>
        roles
          .findLast(({ node, timeNs }) => node === who && timeNs <= atNs)
          ?.text.startsWith('became-leader');
      return roles
        .filter(({ node, timeNs }) => node === leader && leads(node, timeNs) && leads(rival ?? node, timeNs))
        .map(({ timeNs }) => timeNs / 1e6);
    },
  ],
  [
    new RegExp(
      `^(?:the system|(\\S+)) acknowledged (the retried )?${OP}` +
        `(?:.*, but the "(.*)" message from (\\S+) had not reached (\\S+))?`,
    ),
    ([node, retried, text, title, from, to], run) =>
      opsLike(text!, run)
        .filter((op) => {
          const sent = (run.steps?.steps ?? []).filter(
            ({ kind, operation }) => kind === 'message' && operation === op.index,
          );
          const isMissed = sent.some(
            (step) =>
              step.title === title &&
              `${step.lanes}` === `${from},${to}` &&
              (step.receivedMs ?? Infinity) > endMs(op),
          );
          const requests = sent.filter(({ lanes }) => !run.nodes.includes(lanes[0]!));
          return (
            op.outcome === 'ok' &&
            op.node === node &&
            (!title || isMissed) &&
            (!retried || requests.length > 1)
          );
        })
        .map(endMs),
  ],
  [
    /^before any fault, (.*)/,
    ([text], run) => violationsMs(text!, run).filter((ms) => run.faults.every(({ atMs }) => atMs > ms)),
  ],
  [
    new RegExp(`^${OP} (failed|timed out|ended with an unknown outcome) .*?(sent again)?$`),
    ([text, end, again], run) =>
      opsLike(text!, run)
        .filter(
          (op) =>
            op.outcome === (end === 'failed' ? 'fail' : 'info') &&
            (end !== 'timed out' || op.error === 'timeout'),
        )
        .filter(
          (op) =>
            !again ||
            run.witness.some(
              ({ index, f, value }) => index > op.end && f === op.f && `${value}` === `${op.value}`,
            ),
        )
        .map(endMs),
  ],
  [
    new RegExp(`^${OP} and ${OP} overlapped`),
    ([first, second], run) =>
      opsLike(second!, run)
        .filter(({ index }) => opsLike(first!, run).some((op) => op.index < index && index < op.end))
        .map(({ fromS }) => 1000 * fromS),
  ],
  [
    /^(\S+) logged "(.*)"/,
    ([node, quote], { logs }) =>
      logs
        .filter(
          (line) => line.node === node && quote!.match(/\w+/g)!.every((word) => line.text.includes(word)),
        )
        .map(({ timeNs }) => timeNs / 1e6),
  ],
  [
    /^(.*)$/,
    ([clause], run) => [
      ...violationsMs(clause!, run),
      ...earlierFaults(run)
        .filter((fault) => describesFault(clause!, fault, run))
        .flatMap((fault) => {
          const { atMs, untilMs, evidence, nodes } = fault;
          if (evidence.firstHit) return hitsDescribedBy(clause!, fault, run).map((hit) => hit.atMs);
          if (evidence.crashed === undefined) return atMs;
          const crashes = (run.events ?? []).filter(
            ({ kind, node }) => kind === 'killed' && nodes.includes(node),
          );
          return [
            untilMs!,
            ...(run.outages ?? []).filter(({ node }) => nodes.includes(node)).map(({ fromMs }) => fromMs),
            ...crashes.map(({ timeNs }) => timeNs / 1e6),
          ];
        }),
    ],
  ],
];

/** 4 for `3 partitions and 1 kill`. */
function totalOf(counts: string): number {
  return counts.match(/\d+\b(?! kinds)/g)!.reduce((sum, count) => sum + Number(count), 0);
}

function violationsMs(text: string, { results }: Run): number[] {
  const anomalies = results.flatMap((result) => result.anomalies);
  return anomalies.flatMap((each) => (each.atNs !== undefined && quotes(text, each) ? each.atNs / 1e6 : []));
}

function failureMs({ anomaly, witness }: Run): number {
  // Seconds and nanoseconds round differently.
  const ROUNDING_MS = 1e-7;
  if (witness.length === 0 || anomaly.atNs !== undefined)
    return (Object(anomaly.detail).atMs ?? (anomaly.atNs ?? Infinity) / 1e6) + ROUNDING_MS;
  const last = witness.filter(
    ({ outcome, end }) => outcome !== 'info' && witness.every(({ index }) => index < end),
  );
  return 1000 * Math.max(...(last.length > 0 ? last : witness).map((op) => op.toS ?? op.fromS)) + ROUNDING_MS;
}

function earlierFaults(run: Run): Run['faults'] {
  return run.faults.filter(
    (fault) =>
      fault.atMs <= failureMs(run) &&
      (run.isMinimal ||
        ((fault.effectCount > 0 || fault.untilMs === null) &&
          (stepHitsOf(fault)[0]?.atMs ?? 0) <= failureMs(run))),
  );
}

/** Whether the text is taken from the anomaly's message, which the oracles of witnesses check. */
function quotes(text: string, { message }: Anomaly): boolean {
  // Only a liveness invariant is dated at the end of the workload.
  const dated = text.replace(/^the workload ended (at [\d.]+ s,) but(?= even \d+ s later)/, '$1');
  const parts = /^(at [\d.]+ s, )?(.*?)…?(?: \(violating (\S+)( on [^)]*)?\))?$/.exec(dated)!.slice(1);
  return parts
    .flatMap((part = '') => part.split(/[…"]/))
    .every((part) => message.toLowerCase().includes(part.replace(/, $/, '').toLowerCase()));
}

function isTrueOutcome(text: string, run: Run): boolean {
  const old = new RegExp(
    `^at (\\S+) s, (\\S+) answered ${OP} with the old value (.*?)(, without reaching another node)?$`,
  ).exec(text);
  if (old === null) {
    const [, message, node, f, time] = /^(.*?)(?: \((\S+) served "(.*)" at (\S+) s\))?$/.exec(text)!;
    const isServed = run.witness.some((op) => op.node === node && op.f === f && isTime(time!, op.toS));
    return quotes(message!, run.anomaly) && (node === undefined || isServed);
  }
  const [, time, node, read, value, alone] = old;
  const isAlone = ({ fromS, toS }: PlainOp): boolean =>
    run.messages?.every(
      ({ from, sentNs, arrivesNs }) =>
        from !== node || arrivesNs === null || sentNs / 1e9 < fromS || sentNs / 1e9 > toS!,
    ) === true;
  return opsLike(`${read} at ${node}`, run)
    .filter((op) => isTime(time!, op.toS) && JSON.stringify(op.output ?? null) === value)
    .some((op) => run.witness.some(({ end }) => end < op.index) && (!alone || isAlone(op)));
}

/** The time of the event that the clause describes; undefined if the run has none. */
function timeOf(clause: string, previousMs: number, run: Run): number | undefined {
  const [pattern, timesOf] = RULES.find(([each]) => each.test(clause))!;
  const [when, at, gap = '0 ms'] = WHEN.exec(clause) ?? [];
  return timesOf(pattern.exec(clause)!.slice(1), run)
    .filter((ms) => ms >= previousMs - 1e-7 && (ms <= failureMs(run) || when?.startsWith('by')))
    .find((ms) => when === undefined || (at ? isTime(at, ms / 1000) : isDuration(gap, ms - previousMs)));
}

/** A clause about a fault has a caveat, unless an experiment has confirmed that fault. */
function hasTrueNote(noted: string, clause: string, clauseMs: number, run: Run): boolean {
  if (noted.endsWith(NECESSARY)) return run.isMinimal === true;
  const isAboutFault =
    RULES.find(([each]) => each.test(clause)) === RULES.at(-1) && !clause.includes('(violating ');
  const faults = earlierFaults(run).filter(
    (fault) =>
      isAboutFault &&
      describesFault(clause, fault, run) &&
      (fault.evidence.crashed || [fault, ...stepHitsOf(fault)].some(({ atMs }) => atMs === clauseMs)),
  );
  const isConfirmed = (fault: Run['faults'][number]): boolean | undefined =>
    run.isMinimal ||
    run.confirmed?.includes(fault) ||
    run.explanation?.counterfactuals.some(
      ({ fault: { timeNs }, withIt, without }) =>
        timeNs / 1e6 === fault.atMs && withIt.failing > without.failing,
    );
  return CAVEAT.test(noted) ? !run.isMinimal : faults.length === 0 || faults.some(isConfirmed);
}

/** A fault is dated from an acknowledgement only if it took down the node that had sent it. */
function suggestsFalseLink(clause: string, previous: string, run: Run): boolean {
  const [, node] = /^(\S+) acknowledged /.exec(previous) ?? [];
  const faults = earlierFaults(run).filter((fault) => describesFault(clause, fault, run));
  const isFault =
    RULES.find(([each]) => each.test(clause)) === RULES.at(-1) && !clause.includes('(violating ');
  if (node === undefined || !isFault || !/s later|at that moment/.test(clause)) return false;
  const crashes = faults.filter(({ nemesis }) => /kill|power|crash|restart|lost-disk/.test(nemesis));
  return !crashes.some(({ nodes, effectCount }) => effectCount > 0 && nodes.includes(node));
}

/** Throws at the first clause that is false, or that is out of time order. */
export function expectTrueConclusion(sentences: readonly string[], input: ConclusionInput): void {
  const witness = new PlainOps(input.history).all.filter(({ index }) => input.anomaly.ops.includes(index));
  const run = { ...input, witness };
  const fail = (clause: string): never => {
    throw new Error(`"${clause}" is false, in: ${sentences.join(' ')}`);
  };
  expect([1, 2, 3]).toContain(sentences.length);

  const texts = sentences.map((each) =>
    each.replace(/^[A-Z](?![A-Z])/, (first) => first.toLowerCase()).replace(/\.$/, ''),
  );
  const [outcome = '', error] = texts.pop()!.split(/; the most common error was "(.*?)…?"$/s);
  if (error !== undefined && !String(Object(input.anomaly.detail).error).startsWith(error)) fail(error);
  if (!isTrueOutcome(outcome, run)) fail(outcome);
  // The sentences about a service's mechanism have their own rules.
  if (
    input.actions?.some(({ kind }) => kind === 'connect') &&
    MECHANISM.test(sentences.slice(0, -1).join())
  ) {
    expectTrueMechanism(sentences.slice(0, -1), { ...input, actions: input.actions });
    return;
  }
  // A quoted message may contain the separators of clauses.
  const messages = input.results.flatMap(({ anomalies }) => anomalies.map(({ message }) => message));
  const noted = texts.flatMap((text) =>
    text
      .replace(/(?:; |, and )(?=(.{0,12}))/g, (separator, next) =>
        messages.some((each) => each.includes(separator + next)) ? separator : '\n',
      )
      .split('\n'),
  );
  const clauses = noted.map((clause) => clause.replace(CAVEAT, '').replace(NECESSARY, ''));
  // The message of a violation is the target's own text, and may show a value such as `undefined`.
  for (const text of [...clauses, outcome]) if (!text.includes('(violating ')) expectGrammatical(text);
  clauses.reduce((previousMs, clause, i) => {
    const atMs = timeOf(clause, previousMs, run) ?? fail(clause);
    if (suggestsFalseLink(clause, clauses[i - 1] ?? '', run)) fail(clause);
    return hasTrueNote(noted[i]!, clause, atMs, run) ? atMs : fail(noted[i]!);
  }, 0);
  // No earlier fault is passed over in silence, except on the strength of experiments.
  if (
    input.nodes.length === 0 ||
    input.explanation ||
    input.confirmed ||
    /\(whether|, to fail/.test(texts.join())
  )
    return;
  const faults = earlierFaults(run);
  const named = clauses.filter((clause) => faults.some((fault) => describesFault(clause, fault, run)));
  expect(totalOf(CAVEAT.exec(texts.join())?.[1] ?? `${named.length}`), sentences.join(' ')).toBe(
    faults.length,
  );
}
