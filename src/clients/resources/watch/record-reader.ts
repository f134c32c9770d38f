/** Reads the records of one resource, also those of the user. The cost of each reading is bounded. */
import type { Link } from '../../link.ts';
import type { Step } from '../../protocol.ts';
import { resultOf, Unexpected } from '../../result.ts';
import { isObject } from '../../template.ts';
import type { ResourceOperation } from '../descriptions.ts';
import { partAt } from '../learn/json-search.ts';
import type { RecordId, ResourceArguments, ResourceAttempt } from '../resource.ts';
import type { ResourceSession } from '../resource-session.ts';
import type { RecordSource } from './comparison.ts';

export interface Listing {
  readonly rows: readonly unknown[];
  /** False if the list has further pages. */
  readonly isFinished: boolean;
}

/** The connections to the nodes, any of which may answer. */
export interface Access {
  readonly resources: ResourceSession;
  readonly links: readonly Link[];
  readonly signal?: AbortSignal | undefined;
}

const PAGES_MAX = 100;
/** The time for one record, or for all pages of a list. */
const REQUEST_MS = 15_000;

/** Undefined if no node shows the list. */
export async function readList(
  access: Access,
  source: RecordSource,
  pagesMax: number = PAGES_MAX,
): Promise<Listing | undefined> {
  const steps = source.list;
  for (const link of access.links) {
    const attempt = await send(access, link, source, 'list', steps, {}, pagesMax);
    if (attempt.records !== undefined) return { rows: attempt.records, isFinished: true };
    const pages = attempt.exchanges.slice(steps.length - 1).flatMap(({ response }) => {
      if (!response?.isSuccess) return [];
      if (source.rowsPath !== undefined) {
        const rows = partAt(response.body, source.rowsPath);
        return rows === undefined ? [] : [Object.values(rows ?? [])];
      }
      try {
        return [resultOf('records', steps.at(-1)!, response, () => undefined) as unknown[]];
      } catch (error) {
        if (error instanceof Unexpected) return [];
        throw error;
      }
    });
    const isFinished = source.rowsPath !== undefined && !attempt.unexpected?.isPartial;
    if (pages.length > 0) return { rows: pages.flat(), isFinished };
  }
  return undefined;
}

/** Null if the record is missing, and undefined if no node says so or shows it. */
export async function readRecord(
  access: Access,
  source: RecordSource,
  steps: readonly Step[],
  id: unknown,
): Promise<unknown> {
  for (const link of access.links) {
    const usable = access.resources.resource(source.resource, { example: {} }).idOf({ id }) as RecordId;
    const { record } = await send(access, link, source, 'read', steps, { id: usable }, PAGES_MAX);
    if (record === null || isObject(record)) return record;
  }
  return undefined;
}

function send(
  { resources, signal }: Access,
  link: Link,
  { resource, example }: RecordSource,
  action: ResourceOperation,
  steps: readonly Step[],
  values: ResourceArguments,
  pagesMax: number,
): Promise<ResourceAttempt> {
  const reader = resources.resource(resource, { example, [action]: steps });
  return reader.send(link, action, values, {
    signal,
    timeoutMs: REQUEST_MS,
    requestsMax: steps.length - 1 + pagesMax,
  });
}
