/**
 * The records of an ordinary application, whose ids the server chooses. Clients create, read, update, delete
 * and list them. At the end, they list every resource, and read every record that was acknowledged.
 */

import { allowsLag, operationsByResource, resources, seemsCut } from '../checkers/resources/index.ts';
import {
  type CreateValue,
  firstKeys,
  type GeneratorLike,
  type History,
  type Invocation,
  lazy,
  type PlanOp,
  phases,
  type RecordValue,
  type ResourceShape,
  renumbered,
  sleep,
  valuesOf,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { readAll } from './shared/read-all.ts';
import { recordLoad } from './shared/record-load.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const ACTIVE_RECORDS = 2;
/** A resource whose reads may lag gets this long without writes before the final reads. */
const CATCH_UP_NS = 10e9;
/** A list that loses records may lose a new one too, so one record might not make it longer. */
const PROBE_RECORDS = 3;
const WRITES: readonly string[] = ['create', 'update', 'delete'];

/** The resource that a client must serve if it is code, and not a description. */
const PLAIN_RESOURCE: ResourceShape = {
  name: 'records',
  fields: ['a', 'b'],
  updatedFields: ['a', 'b'],
  uniqueFields: [],
  hasPartialUpdate: true,
  hasConditionalUpdate: false,
  hasUpsert: false,
  hasIdempotencyKey: false,
  hasRead: true,
  hasDelete: true,
  hasList: true,
  accept: [],
};

/** The value of a final read or list. */
interface FinalValue extends RecordValue {
  readonly isFinal: true;
  /** The read is right only if the system has had time to catch up. */
  readonly mayLag?: true;
}

function finalValue({ name, accept }: ResourceShape): FinalValue {
  const mayLag = allowsLag(accept);
  return { resource: name, isFinal: true, ...(mayLag && { mayLag }) };
}

function finalGenerator(options: WorkloadOptions, history?: History): GeneratorLike {
  const shapes = options.resources ?? [PLAIN_RESOURCE];
  const readable = new Map(
    shapes.filter(({ hasRead }) => hasRead).map((each) => [each.name, finalValue(each)]),
  );
  const reads = new Map<unknown, Invocation>();
  for (const { type, f, key, value } of history ?? []) {
    const final = type === 'ok' && f === 'create' && readable.get((value as RecordValue).resource);
    if (final) reads.set(key, { f: 'read', key: key!, value: final });
  }
  const lists = shapes
    .filter(({ hasList }) => hasList)
    .map((each) => ({ f: 'list', value: finalValue(each) }));
  return phases(
    catchUp(shapes),
    readAll([...lists, ...reads.values()], {
      ...options,
      isDone: ({ type, error }) => type === 'ok' || error === 'not-sent',
    }),
    history === undefined ? null : lazy(() => limitProbe(shapes, history, options)),
  );
}

function catchUp(shapes: readonly ResourceShape[]): GeneratorLike {
  return shapes.some(({ accept }) => allowsLag(accept)) ? sleep(CATCH_UP_NS) : null;
}

/** Adds records to each list that seems cut. If the list then grows, no limit excuses what it lacked. */
function limitProbe(
  shapes: readonly ResourceShape[],
  history: History,
  options: WorkloadOptions,
): GeneratorLike {
  const byResource = operationsByResource(history);
  if (typeof byResource === 'string') return null;
  const probed = shapes.filter(({ name }) => byResource.has(name) && seemsCut(byResource.get(name)!));
  if (probed.length === 0) return null;
  const first = firstUnusedNumber(history);
  const creates = probed
    .flatMap((shape) => Array<ResourceShape>(PROBE_RECORDS).fill(shape))
    .map((shape, i): Invocation => {
      const fields = Object.fromEntries(shape.fields.map((field) => [field, first + i]));
      return { f: 'create', key: first + i, value: { resource: shape.name, fields } };
    });
  const lists = probed.map(({ name }) => ({ f: 'list', value: { resource: name } }));
  return phases(catchUp(shapes), creates, catchUp(probed), readAll(lists, options));
}

/** From this number on, no operation has used a key or a mark. */
function firstUnusedNumber(history: History): number {
  let last = 0;
  for (const { type, f, key, value } of history)
    if (type === 'invoke' && WRITES.includes(f) && typeof key === 'number')
      last = Math.max(last, key, ...Object.values((value as Partial<CreateValue>).fields ?? {}));
  return last + 1;
}

/**
 * Shrinking must leave a resource that may lag its time to catch up. A later write must keep its distance
 * too, or it could overtake a final read whose thread is busy.
 */
function isFair(ops: readonly PlanOp[]): boolean {
  const timesNs = ops
    .filter(({ value }) => (value as FinalValue | null)?.mayLag)
    .map(({ timeNs }) => timeNs)
    .sort((a, b) => a - b);
  if (timesNs.length === 0) return true;
  const [fromNs, untilNs] = [timesNs[0]! - CATCH_UP_NS, timesNs.at(-1)! + CATCH_UP_NS];
  return !ops.some(({ f, timeNs }) => WRITES.includes(f) && timeNs > fromNs && timeNs < untilNs);
}

const resourcesWorkload: Workload = {
  name: 'resources',
  summary: 'records that are created, updated and deleted are read and listed as they were written',
  notation: 'records',
  operations: [
    {
      f: 'create',
      access: 'write',
      takes: '{ resource, fields }, with an integer mark for each field',
      gives: 'the same, with the id',
      doc: 'Creates a record. The client remembers the id that the server has chosen for the key.',
    },
    {
      f: 'read',
      access: 'read',
      takes: '{ resource }',
      gives: '{ resource, id, fields }',
      doc: 'Returns the marks in the fields of the record, or null if the record does not exist.',
    },
    {
      f: 'update',
      access: 'write',
      takes: '{ resource, fields }',
      gives: 'the same, with the id',
      doc: 'Changes the given fields, and no other.',
    },
    {
      f: 'delete',
      access: 'write',
      takes: '{ resource }',
      gives: 'the same, with the id',
      doc: 'Deletes the record for good.',
    },
    {
      f: 'list',
      access: 'read',
      takes: '{ resource }',
      gives: '{ resource, records, isComplete }',
      doc: 'Returns the id and the fields of each record that the run has created and not deleted.',
    },
  ],
  generator: ({ resources: shapes = [PLAIN_RESOURCE], keyCount, burstOpCount = Infinity }) =>
    recordLoad(shapes, keyCount || ACTIVE_RECORDS, burstOpCount / 2),
  finalGenerator,
  isFair,
  simplifiers: [firstKeys, renumbered(valuesOf('create', 'update'))],
  checkers: (options) => [
    resources({ resources: options.resources ?? [PLAIN_RESOURCE] }),
    ...standardCheckers(options),
  ],
};

export default resourcesWorkload;
