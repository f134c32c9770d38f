/** The parts of which the sentences about mechanisms are made. */
import { type FaultKind, faultTraits, isFaultOfKind } from '../../../core/faults/fault-kind.ts';
import type { FaultRecord } from '../../../core/faults/faults.ts';
import type { CallStack } from '../../../core/program-action.ts';
import { isInPackage } from '../../steps/call-sites.ts';
import { moment } from '../wording/phrases.ts';
import { type Call, decidingCall, isSameStatement, NEVER } from './calls.ts';
import { reference } from './citations.ts';
import type { Crash, Recording, Request } from './recording.ts';

/** Null if the pattern does not fit. */
export type Sentences = readonly string[] | null;

const STATEMENT_LENGTH_MAX = 64;
/** The condition of a query is often the point. */
const QUERY_LENGTH_MAX = 120;
const VALUE_LENGTH_MAX = 36;
/** Applied in this order, until a statement is short enough. */
const ABBREVIATIONS: readonly (readonly [RegExp, string])[] = [
  [/\b([\da-f]{4})[-\da-f]{16,}/g, '$1…'],
  [/ RETURNING .*/i, ''],
  [/(?<=^INSERT INTO \S+) ?\([^)]*\)/i, ''],
  [/\( ?SELECT .*\)/i, '(…)'],
  [/(?<=^SELECT ).{12,}?(?= FROM )/i, '…'],
  [/ ON CONFLICT.*?DO (?=UPDATE)/i, ' … '],
  [/ VALUES .* … UPDATE/i, ' …'],
  [/ (ORDER BY|ON CONFLICT)\b.*/i, ' …'],
];
const NETWORK_FAULTS: ReadonlyMap<FaultKind | undefined, string> = new Map([
  ['partition', 'a partition'],
  ['drop', 'packet loss'],
  ['reset', 'connection resets'],
]);

export function clipped(text: string, length = VALUE_LENGTH_MAX): string {
  return text.length <= length ? text : `${text.slice(0, length - 1).replace(/ \S{0,12}$/, ' ')}…`;
}

/** Such as `add 3 on key 0`, or `transfer {from: 1, to: 2, amount: 3}`. */
export function nameOf({ index, f, key, value, subject }: Request): string {
  if (subject !== undefined) return `the ${f} (op ${index}) of ${subject}`;
  const on = key === undefined ? '' : ` on key ${clipped(String(key))}`;
  // The beginning of nested objects, which is all that would fit, says nothing about the operation.
  const isNested = JSON.stringify(value ?? null).includes('":{');
  if (value === undefined || value === null || isNested) return `the ${f}${on}`;
  const text = JSON.stringify(value).replace(
    /(,?)"(\w+)":/g,
    (_, comma, name) => `${comma && ', '}${name}: `,
  );
  return `${f} ${clipped(text)}${on}`;
}

export function quoted({ text, sent, resource }: Call): string {
  const short = ABBREVIATIONS.reduce(
    (rest, [pattern, by]) => (rest.length > STATEMENT_LENGTH_MAX ? rest.replace(pattern, by) : rest),
    text,
  );
  const lengthMax = /^SELECT .* WHERE /i.test(short) ? QUERY_LENGTH_MAX : STATEMENT_LENGTH_MAX;
  return `\`${clipped(short, lengthMax)}\`${reference(sent, resource)}`;
}

/** The statement with its source line. */
export function cited(run: Recording, call: Call): string {
  return quoted(call) + siteOf(run, call);
}

/** A line that sends different statements is in a shared helper, so the line of its caller says more. */
export function siteOf(run: Recording, call: Call): string {
  const others = run.calls.filter(
    (each) =>
      (each.kind !== 'other' || call.protocol === 'other') &&
      each.protocol === call.protocol &&
      !each.isRejected,
  );
  const different = others.filter((each) => !isSameStatement({ ...each, peer: call.peer }, call));
  const counts = call.stack.map(
    ({ file, line }) =>
      different.filter(({ stack }) => stack.some((frame) => frame.line === line && frame.file === file))
        .length,
  );
  const position = counts.includes(0) ? counts.indexOf(0) : counts.findIndex((count) => count < counts[0]!);
  return lineOf(call.stack.slice(Math.max(0, position))) + reference(call.sent, call.resource);
}

/** The innermost frame outside libraries, in parentheses and after a space. Empty for a native program. */
export function lineOf(stack: CallStack): string {
  const frame = stack.find((each) => !isInPackage(each));
  return frame === undefined ? '' : ` (${frame.file.split(/[/\\]/).at(-1)}:${frame.line})`;
}

export function replyOf({ reply, protocol }: Call): string {
  if (protocol === 'http') return clipped(reply.startsWith('200 ') ? reply.slice(4) : `HTTP ${reply}`);
  return clipped(reply.replace(/^\(([^(),]*)\)$/, '$1'), /^(ERROR|FATAL) /.test(reply) ? 60 : undefined);
}

export function timeOf(run: Recording, at: number): string {
  return moment(run.msAt(at));
}

export function duration(ms: number): string {
  if (ms < 1) return 'less than 1 ms';
  return ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
}

export function later(run: Recording, from: number, until: number): string {
  return `${duration(run.msAt(until) - run.msAt(from))} later`;
}

export function crashText(run: Recording, { node, how, at }: Crash): string {
  return `${node} ${how} at ${timeOf(run, at)}`;
}

/** A packet fault is named after its effect only if it has no other. */
export function packetFaultName(run: Recording, fault: FaultRecord): string {
  const effects = Object.entries(run.shapeOf(fault)).flatMap(([name, size]) =>
    Number(size) > 0 ? name : [],
  );
  if (effects.length > 0 && effects.every((name) => /^(delay|jitter)Ms$/.test(name))) return 'packet delay';
  return effects.join() === 'lossRatio' ? 'packet loss' : 'packet disruption';
}

/** Names a pause or a network fault that affected the call's nodes between two moments, after a space. */
export function during(run: Recording, { node, peer, sent }: Call, until: number, from = sent): string {
  const faults = run.faultsOn([node, peer], from, until);
  const pause = faults.find((fault) => isFaultOfKind(fault, 'pause'));
  if (pause !== undefined) return ` during a pause of ${pause.nodes.includes(node) ? node : peer}`;
  const name = faults
    .filter((fault) => run.mayAffectLink(fault, node, peer))
    .map((fault) =>
      isFaultOfKind(fault, 'packet')
        ? packetFaultName(run, fault)
        : NETWORK_FAULTS.get(faultTraits(fault).kind),
    )
    .find(Boolean);
  return name === undefined ? '' : ` during ${name}`;
}

/** Says why a call was not confirmed at the moment `until`, as the predicate of a sentence about the call. */
export function failureOf(run: Recording, write: Call, until: number): string {
  const call = write.confirmed < until ? decidingCall(write) : write;
  const { peer, sent, closing } = call;
  if (call.kind === 'rollback' || call.isRolledBack) return 'was rolled back';
  if (write.isVoid && write.confirmed < until) return 'had no effect';
  if (call.confirmed < until)
    return call.isRejected ? `failed with ${replyOf(call)}` : 'was left in an open transaction';
  const isUnsent = call.received === NEVER;
  const lost = call === write ? `never reached ${peer}` : 'was never committed';
  const what = isUnsent ? lost : `got no reply${call === write ? '' : ` to its ${call.text}`}`;
  const end = Math.min(until, closing?.order ?? NEVER);
  const crash = run.crashOf(peer, sent, end);
  if (crash !== undefined) return `${what} (${crashText(run, crash)})`;
  if (closing?.error === 'ECONNRESET' && closing.order < until) return `${what} (the connection was reset)`;
  return `${what}${isUnsent ? '' : ' in time'}${during(run, call, end)}`;
}

/** Names the crash of a peer that refused the call, or else a fault that was active, after a space. */
export function outage(run: Recording, call: Call): string {
  const crash = run.crashes.findLast(({ node, at }) => node === call.peer && at < call.sent);
  const isDown = call.closing?.error === 'ECONNREFUSED' && crash !== undefined;
  return isDown ? ` (${crashText(run, crash)})` : during(run, call, call.sent);
}

/** The first result that is not null. */
export function firstOf<T>(items: readonly T[], explain: (item: T) => Sentences): Sentences {
  for (const item of items) {
    const sentences = explain(item);
    if (sentences !== null) return sentences;
  }
  return null;
}
