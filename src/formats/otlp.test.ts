/** The export follows the JSON encoding of OTLP, and has every operation and fault exactly once. */
import * as v from 'valibot';
import { expect, it } from 'vitest';
import { History } from '../core/history/history.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import { otlpLines, type TracedRun } from './otlp.ts';

/** The fields of opentelemetry/proto/trace/v1/trace.proto that are used, with the rules of OTLP/JSON. */
const hex = (bytes: number) => v.pipe(v.string(), v.regex(new RegExp(`^(?!0+$)[0-9a-f]{${2 * bytes}}$`)));
const int64 = v.pipe(v.string(), v.regex(/^-?\d{1,19}$/));
const text = v.pipe(
  v.string(),
  v.check((each) => Buffer.from(each).toString() === each),
);
const anyValue = v.union([
  v.strictObject({ stringValue: text }),
  v.strictObject({ boolValue: v.boolean() }),
  v.strictObject({ intValue: int64 }),
  v.strictObject({ doubleValue: v.number() }),
]);
const attributes = v.array(v.strictObject({ key: text, value: anyValue }));
const ids = { traceId: hex(16), spanId: hex(8) };
const span = v.strictObject({
  ...ids,
  parentSpanId: v.optional(hex(8)),
  name: v.pipe(text, v.nonEmpty()),
  kind: v.picklist([1, 2, 3, 4, 5]),
  startTimeUnixNano: int64,
  endTimeUnixNano: int64,
  attributes,
  links: v.optional(v.array(v.strictObject(ids))),
  status: v.optional(v.strictObject({ code: v.picklist([0, 1, 2]), message: text })),
});
const scopeSpans = v.array(v.strictObject({ scope: v.strictObject({ name: text }), spans: v.array(span) }));
const tracesData = v.strictObject({
  resourceSpans: v.array(v.strictObject({ resource: v.strictObject({ attributes }), scopeSpans })),
});

function spansOf(run: TracedRun) {
  const lines = [...otlpLines(run)];
  for (const line of lines) expect(line.indexOf('\n')).toBe(line.length - 1);
  return lines
    .flatMap((line) => v.parse(tracesData, JSON.parse(line)).resourceSpans)
    .flatMap((each) => each.scopeSpans.flatMap(({ spans }) => spans));
}

const history = History.of([
  { type: 'invoke', process: 0, f: 'write', key: 1.5, value: '\ud800', timeNs: 1 },
  { type: 'ok', process: 0, f: 'write', key: 1.5, value: 'x'.repeat(5000), node: 'n1\ud800', timeNs: 2e6 },
  { type: 'invoke', process: 'nemesis', f: 'cut', value: null, timeNs: 3e6 },
  { type: 'info', process: 'nemesis', f: 'cut', value: null, timeNs: 3e6 },
  { type: 'invoke', process: 1, f: 'read', value: null, timeNs: 4e6 },
  { type: 'ok', process: 1, f: 'read', value: null, node: 'n2', timeNs: 5e6 },
  { type: 'invoke', process: 2, f: 'cas', value: [1, 2], timeNs: 6e6 },
]);
const anomalies = [
  { type: 'duplicated', message: 'twice', ops: [4, 99] },
  { type: 'lost', message: 'gone', ops: [0, 4] },
];
const result = {
  valid: false,
  reasons: ['set: gone'],
  scenario: { target: 'raft', workload: 'set', seed: 7, on: 'sim', bug: null },
  faults: [
    { nemesis: 'partition', f: 'cut', nodes: ['n2'], atMs: 3, untilMs: null, effectCount: 1, evidence: {} },
  ],
  results: [{ checker: 'set', anomalies }],
  durationMs: 9,
} as unknown as RunResult;
const run = { name: 'a-run', id: 'a'.repeat(24), history, result, epochMs: 1_700_000_000_123 };

it('puts faults, anomalies and witnesses in the trace of the run, and other operations in their own', () => {
  const spans = spansOf(run);
  const named = Object.fromEntries(spans.map((each) => [each.name, each]));
  const parentOf = ({ parentSpanId }: (typeof spans)[number]) =>
    spans.find(({ spanId }) => spanId === parentSpanId);
  expect(Object.fromEntries(spans.map((each) => [each.name, parentOf(each)?.name]))).toEqual({
    'raft set': undefined,
    partition: 'raft set',
    lost: 'raft set',
    duplicated: 'raft set',
    write: 'lost',
    read: 'lost',
    cas: undefined,
  });
  const { traceId } = named['raft set']!;
  expect(spans.filter((each) => each.traceId !== traceId)).toEqual([named.cas]);
  // A backend evicts the oldest spans first.
  expect(spans[0]).toBe(named.cas);
  expect(named.duplicated!.links).toEqual([{ traceId, spanId: named.read!.spanId }]);
  expect(named.read!.attributes).toContainEqual({ key: 'server.address', value: { stringValue: 'n2' } });
  expect([named.read!.status, named.cas!.status]).toEqual([
    undefined,
    { code: 2, message: 'never completed' },
  ]);
  // Nanoseconds since 1970 do not fit in a double.
  expect(named.write!.startTimeUnixNano).toBe('1700000000123000001');
  expect(named.partition!.endTimeUnixNano).toBe('1700000000132000000');
});

it('exports the nemesis operations of a history without a result', () => {
  const names = spansOf({ ...run, result: null }).map(({ name }) => name);
  expect(names.sort()).toEqual(['a-run', 'cas', 'cut', 'read', 'write']);
  expect(spansOf({ ...run, result: null, history: new History() })).toHaveLength(1);
});

it('splits a long history into lines, with distinct and repeatable ids', () => {
  const long = new History();
  for (let i = 0; i < 3000; i++)
    long.append({ type: i % 2 ? 'ok' : 'invoke', process: 0, f: 'read', value: i, timeNs: i });
  const lines = [...otlpLines({ ...run, history: long })];
  expect(lines.filter((line) => line.includes('faultline-client')).length).toBeGreaterThan(1);
  expect([...otlpLines({ ...run, history: long })]).toEqual(lines);
  expect(new Set(spansOf({ ...run, history: long }).map(({ spanId }) => spanId)).size).toBe(1500 + 4);
  expect(spansOf({ ...run, id: 'b'.repeat(24) })[0]!.traceId).not.toBe(spansOf(run)[0]!.traceId);
});
