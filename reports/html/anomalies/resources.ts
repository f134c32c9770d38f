/** Anomalies of resources: what each operation of the witness wrote to the record, or saw of it. */
import type { History, ReadFields } from '../../../src/index.ts';
import type { AnomalyView } from '../explained.ts';
import { clip } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { opReference } from '../operations.ts';
import { cell, type Picture, type Tone, table } from '../picture.ts';
import { witnessScene } from '../swimlanes/scene.ts';

const HEADLINES: Readonly<Record<string, string>> = {
  'lost-create': 'Lost record: it was created and never deleted',
  'duplicate-create': 'One create made two records',
  'lost-update': 'Lost update: a field has its old value again',
  'stale-read': 'Stale read of a record',
  'deleted-record-returns': 'A deleted record returned',
  'reused-id': 'Two records got the same id',
  'rejected-write-applied': 'A rejected write took effect',
  'list-disagrees': 'A list disagrees with its records',
  'duplicate-unique-value': 'Two records have the same unique value',
  'two-if-match-winners': 'Two conditional updates of one version succeeded',
  'inconsistent-record': 'No order of operations explains a record',
};
/** In these anomalies, either of two results would be right without the other. */
const SYMMETRIC: readonly string[] = [
  'duplicate-create',
  'reused-id',
  'duplicate-unique-value',
  'two-if-match-winners',
];
const EFFECTS: Readonly<Record<string, string>> = { create: 'created', update: 'updated', delete: 'deleted' };
const CAPTION_FIELDS_MAX = 2;
const TABLE_FIELDS_MAX = 4;
const VALUE_CHARS_MAX = 30;

interface Row {
  readonly op: number;
  readonly id?: string;
  readonly kind: string;
  readonly fields: ReadFields | null;
}

interface Detail {
  readonly resource: string;
  readonly field?: string;
  readonly culprit: number;
  readonly against?: number;
  readonly rows: readonly Row[];
  readonly accept?: readonly string[];
  readonly suspectFaults?: readonly string[];
}

const view: AnomalyView = {
  checkers: ['resources'],
  explain({ anomaly, history }) {
    const detail = anomaly.detail as Detail | undefined;
    if (!Array.isArray(detail?.rows)) return null;
    const names = fieldNames(detail);
    const summaries = new Map(
      anomaly.ops.map((op) => [
        op,
        caption(
          history.fAt(op),
          detail.rows.filter((row) => row.op === op),
          names,
          anomaly.type,
        ),
      ]),
    );
    const tones = tonesByOp(anomaly.type, detail);
    const scene = witnessScene(
      anomaly.ops,
      [...tones].map(([op, tone]) => ({ op, tone })),
    );
    const notes = ['Each write has its own number, and #N is the value of write N.'];
    if (detail.suspectFaults) notes.push(`A fault may be the cause: ${detail.suspectFaults.join('; ')}.`);
    else if (detail.accept)
      notes.push(
        `If this behavior is intended, describe ${detail.resource} with accept: [${detail.accept.join(', ')}].`,
      );
    return {
      headline: HEADLINES[anomaly.type] ?? typeHeadline(anomaly.type),
      scene: { ...scene, notes },
      pictures: [recordTable(history, detail, names.slice(0, TABLE_FIELDS_MAX), tones)],
      summaries,
    };
  },
};
export default view;

function isWrite({ kind }: Row): boolean {
  return Object.hasOwn(EFFECTS, kind);
}

/** A result is red only if the writes rule it out. Of two observations, either may be the wrong one. */
function tonesByOp(type: string, { culprit, against, rows }: Detail): Map<number, Tone> {
  const isDisputed = SYMMETRIC.includes(type) || rows.some((row) => !isWrite(row) && row.op < culprit);
  if (against === undefined) return new Map([[culprit, 'disputed']]);
  if (!isDisputed && rows.some((row) => row.op === against && isWrite(row)))
    return new Map([
      [culprit, 'wrong'],
      [against, 'plain'],
    ]);
  return new Map([
    [culprit, 'disputed'],
    [against, 'disputed'],
  ]);
}

/** The field in question comes first, and then those that updates changed. */
function fieldNames({ field, rows }: Detail): string[] {
  const ranked = [...rows.filter(({ kind }) => kind === 'update'), ...rows];
  const names = ranked.flatMap(({ fields }) => Object.keys(fields ?? {}));
  return [...new Set(field === undefined ? names : [field, ...names])];
}

function markLabel(value: number | string = ''): string {
  return typeof value === 'number' ? `#${value}` : clip(value, VALUE_CHARS_MAX);
}

/** `update title #2`, `read → not found`. Ids appear where they are the point, as they can be long. */
function caption(f: string, rows: readonly Row[], names: readonly string[], type: string): string {
  const [row] = rows;
  if (row === undefined || row.kind === 'delete') return f;
  if (row.fields === null) return `${f} → ${f === 'list' ? 'not listed' : 'not found'}`;
  const { fields } = row;
  const values = names
    .filter((name) => Object.hasOwn(fields, name))
    .filter((name) => rows.every((each) => each.fields?.[name] === fields[name]))
    .slice(0, CAPTION_FIELDS_MAX)
    .map((name) => `${name} ${markLabel(fields[name])}`)
    .join(', ');
  const ids = rows.flatMap(({ id }) => (id === undefined ? [] : `id ${id}`)).join(' and ');
  if (isWrite(row)) return `${f} ${values}${f === 'create' && ids ? ` → ${ids}` : ''}`;
  if (values === '') return `${f} → ${ids}`;
  return `${f} → ${SYMMETRIC.includes(type) || rows.length > 1 ? `${ids} with ` : ''}${values}`;
}

function effectText(history: History, row: Row): string {
  if (!isWrite(row)) return row.fields === null ? 'not found' : 'found';
  return { ok: EFFECTS[row.kind]!, fail: 'rejected', info: 'unknown' }[history.outcomeOf(row.op)];
}

function recordTable(
  history: History,
  { resource, field, rows }: Detail,
  names: readonly string[],
  tones: ReadonlyMap<number, Tone>,
): Picture {
  return table({
    title: `What was written to ${resource} and read from it`,
    columns: ['operation', 'id', 'result', ...names],
    rows: rows.map((row) => {
      const tone = (column?: string): Tone | undefined => (column === field ? tones.get(row.op) : 'plain');
      return [
        cell(opReference(history, row.op)),
        cell(row.id ?? ''),
        cell(effectText(history, row), tone()),
        ...names.map((name) => cell(markLabel(row.fields?.[name]), tone(name))),
      ];
    }),
  });
}
