/**
 * Assertions of the system under test, in the JSON Lines format of Antithesis. They travel as log lines, so
 * every deployment carries them and a stored run can be checked again. See docs/reference/assertions.md.
 */
import type { NodeId } from './node.ts';
import { isRecord } from './record.ts';

/** How the evaluations of an assertion decide its outcome. */
export type AssertionKind = 'always' | 'always-or-unreachable' | 'sometimes' | 'reachable' | 'unreachable';

/** One assertion line: a declaration (`hit: false`) or an evaluation. */
export interface AssertionEvent {
  readonly kind: AssertionKind;
  readonly message: string;
  readonly hit: boolean;
  readonly condition: boolean;
  readonly details?: unknown;
  readonly location?: { readonly file: string; readonly line: number };
}

/** What one run, or many, reported about one assertion. Kind and message identify it. */
export interface AssertionSummary {
  readonly kind: AssertionKind;
  readonly message: string;
  /** `failed`: violated. `unmet`: it must be evaluated or be true at least once, and so far it was not. */
  readonly status: 'passed' | 'failed' | 'unmet';
  /** Reported evaluations. SDKs report only the first pass and the first failure of each process. */
  readonly trueCount: number;
  readonly falseCount: number;
  readonly nodes: readonly NodeId[];
}

const KEY = 'antithesis_assert';

const WIRE = {
  always: { display_type: 'Always', assert_type: 'always', must_hit: true },
  'always-or-unreachable': { display_type: 'AlwaysOrUnreachable', assert_type: 'always', must_hit: false },
  sometimes: { display_type: 'Sometimes', assert_type: 'sometimes', must_hit: true },
  reachable: { display_type: 'Reachable', assert_type: 'reachability', must_hit: true },
  unreachable: { display_type: 'Unreachable', assert_type: 'reachability', must_hit: false },
} as const;

export function isAssertionKind(value: unknown): value is AssertionKind {
  return typeof value === 'string' && Object.hasOwn(WIRE, value);
}

/** The object whose JSON is the assertion line. */
export function assertionRecord(event: AssertionEvent): { readonly antithesis_assert: object } {
  const { kind, message, hit, condition, details = null, location } = event;
  const { file = '', line = 0 } = location ?? {};
  return {
    [KEY]: {
      id: message,
      message,
      ...WIRE[kind],
      hit,
      condition,
      details,
      location: { file, function: '', class: '', begin_line: line, begin_column: 0 },
    },
  };
}

/** Stands for a line of an assertion file that could not be read, so that the checker reports it. */
export function unreadableAssertionLine(reason: string, text: string): string {
  return JSON.stringify({ [KEY]: null, unreadable: reason, text });
}

/** A cheap filter: false for nearly all other log lines, and never for an assertion line. */
export function mayBeAssertionLine(text: string): boolean {
  return text.includes(`"${KEY}"`);
}

export interface MalformedAssertion {
  readonly malformed: string;
  readonly text: string;
}

/** Returns undefined for an ordinary log line. */
export function parseAssertionLine(text: string): AssertionEvent | MalformedAssertion | undefined {
  if (!mayBeAssertionLine(text)) return undefined;
  let line: unknown;
  try {
    line = JSON.parse(text);
  } catch {
    return /^\s*\{\s*"antithesis_assert"/.test(text)
      ? { malformed: 'it is not valid JSON', text }
      : undefined;
  }
  if (!isRecord(line) || !Object.hasOwn(line, KEY)) return undefined;
  if (typeof line.unreadable === 'string' && typeof line.text === 'string')
    return { malformed: line.unreadable, text: line.text };
  const event = eventOf(line[KEY]);
  return typeof event === 'string' ? { malformed: event, text } : event;
}

/** Returns the event, or what is wrong with the fields. */
function eventOf(fields: unknown): AssertionEvent | string {
  if (!isRecord(fields)) return `"${KEY}" must be an object`;
  const { hit, must_hit: mustHit, assert_type: type, condition, details, location } = fields;
  const message = fields.message ?? fields.id;
  if (typeof message !== 'string' || message === '') return '"message" must be a non-empty string';
  if (typeof hit !== 'boolean') return '"hit" must be true or false';
  if (typeof mustHit !== 'boolean') return '"must_hit" must be true or false';
  if (type !== 'always' && type !== 'sometimes' && type !== 'reachability')
    return '"assert_type" must be "always", "sometimes" or "reachability"';
  if (hit && type !== 'reachability' && typeof condition !== 'boolean')
    return '"condition" must be true or false';
  const kinds = {
    always: mustHit ? 'always' : 'always-or-unreachable',
    sometimes: 'sometimes',
    reachability: mustHit ? 'reachable' : 'unreachable',
  } as const;
  const { file, begin_line: line } = isRecord(location) ? location : ({} as Record<string, unknown>);
  return {
    kind: kinds[type],
    message,
    hit,
    // SDKs disagree on the condition of a reachability assertion; only the hit matters.
    condition: type === 'reachability' ? mustHit : condition === true,
    ...(details === undefined || details === null ? {} : { details }),
    ...(typeof file === 'string' && file !== ''
      ? { location: { file, line: typeof line === 'number' ? line : 0 } }
      : {}),
  };
}

/** Whether this one event proves the system wrong. */
export function isViolation({ kind, hit, condition }: AssertionEvent): boolean {
  return hit && !condition && kind !== 'sometimes';
}

type Tally = Omit<AssertionSummary, 'status'>;

/** Adds up tallies of the same assertion, within a run or over many. Failed ones come first, then unmet. */
export function mergeAssertions(tallies: Iterable<Tally>): AssertionSummary[] {
  const merged = new Map<string, Tally>();
  for (const { kind, message, trueCount, falseCount, nodes } of tallies) {
    const key = `${message}\n${kind}`;
    const known = merged.get(key) ?? { trueCount: 0, falseCount: 0, nodes: [] };
    merged.set(key, {
      kind,
      message,
      trueCount: known.trueCount + trueCount,
      falseCount: known.falseCount + falseCount,
      nodes: [...new Set([...known.nodes, ...nodes])],
    });
  }
  const all = [...merged.keys()].sort().map((key) => {
    const tally = merged.get(key)!;
    return { ...tally, status: statusOf(tally), nodes: tally.nodes.toSorted() };
  });
  return (['failed', 'unmet', 'passed'] as const).flatMap((status) =>
    all.filter((each) => each.status === status),
  );
}

function statusOf({ kind, trueCount, falseCount }: Tally): AssertionSummary['status'] {
  if (falseCount > 0 && kind !== 'sometimes') return 'failed';
  return WIRE[kind].must_hit && trueCount === 0 ? 'unmet' : 'passed';
}

/** The outcome in a few words: `held`, `violated`, `never true`. */
export function assertionOutcome({ kind, status, trueCount, falseCount }: AssertionSummary): string {
  if (kind === 'reachable' || kind === 'unreachable')
    return trueCount + falseCount > 0 ? 'reached' : 'never reached';
  if (trueCount + falseCount === 0) return 'never evaluated';
  if (kind === 'sometimes') return status === 'passed' ? 'true at least once' : 'never true';
  return status === 'passed' ? 'held' : 'violated';
}
