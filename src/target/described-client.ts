/** A client description after loading: a client factory that also has what a run needs to know about it. */

import type { AsyncClient } from '../core/client.ts';
import { FaultlineError } from '../core/errors.ts';
import type { CheckAnomaly } from '../core/resources.ts';
import type { ClientDescription } from './client-description.ts';
import type { LearnedResources } from './resource-description.ts';
import type { ServerNode } from './server-target.ts';

/** The function with which a run has a described client check itself. It returns a `Misfit` or null. */
export const CHECK_CLIENT = 'check-client';
/** The function with which a described client only reads whether the system has data. It returns the same. */
export const FIND_DATA = 'find-data';
/** The function with which a client of resources returns the system's OpenAPI document, or null. */
export const FIND_DOCUMENT = 'find-document';
/** The function with which a client of resources reads and compares the records that it did not create. */
export const WATCH_RECORDS = 'watch-records';

/** A response that does not fit a description. */
export interface Misfit {
  /** The place in the description, such as `http.read`. */
  readonly place: string;
  readonly problem: string;
  /** The requests that show the problem, each with its response. */
  readonly exchanges: readonly { readonly request: string; readonly response: string }[];
  /** The system has data before the first write, so the description may be right. */
  readonly isOldData?: true;
  /** A read has shown values that writes of the workload can cause, so old data may explain the misfit. */
  readonly showsData?: boolean;
  /** The name of the resource, for the workload `resources`. */
  readonly resource?: string;
  /** A write of the check may have changed a record of the user, which `problem` names. */
  readonly mayHaveOverwritten?: true;
  /** Set if that change is a side effect. Only the client of resources knows its structure. */
  readonly sideEffect?: object;
}

/** The value with which `CHECK_CLIENT` may be invoked for resources. */
export interface LearningOptions {
  /** Called before the experiments on each resource. */
  onResource?(name: string): void;
  /** Saves the many creates that find the pages of a list. No run may use what such a check has learned. */
  readonly skipsPages?: boolean;
  readonly isSimulated?: boolean;
  /** The resources and records that each start recreates, so that a side effect on them is harmless. */
  readonly renewed?: readonly string[];
}

/** What `CHECK_CLIENT` returns for resources that fit. */
export interface Learning {
  readonly learned: LearnedResources;
  /** What a run will not test, and why. */
  readonly notes: readonly string[];
  readonly anomalies?: readonly CheckAnomaly[];
}

/** The resources that fit, and a misfit for each of the others. */
export interface ResourceFindings extends Learning {
  readonly misfits: readonly Misfit[];
}

export interface SessionOptions {
  /** The system is not simulated, so it may have the user's data. */
  readonly isReal?: boolean | undefined;
  /** The number of active keys; 0 if the workload chooses. */
  readonly keyCount?: number | undefined;
  readonly opTimeoutMs?: number | undefined;
  /** See `Scenario.effectsWaitS`. */
  readonly effectsWaitS?: number | undefined;
  /** What the check has learned. Default: the resources of the description. */
  readonly resources?: LearnedResources | undefined;
}

/** The clients of one run. */
export interface ClientSession {
  /** Throws while the system is not ready. Resolves to a misfit if it keeps rejecting a step. */
  setUp(nodes: readonly ServerNode[]): Promise<Misfit | undefined>;
  /** Sends the steps of `afterStart` to the node, and throws if one fails. Undefined if the node has none. */
  afterStartOf(node: ServerNode, isClientNode: boolean): (() => Promise<void>) | undefined;
  client(node: ServerNode): AsyncClient;
  close(): void;
}

export interface DescribedClient {
  readonly description: ClientDescription;
  /** The given resources, each with its `example`. With `check: false`, they leave nothing to learn. */
  readonly resources?: LearnedResources | undefined;
  /** By function, how much longer than `--op-timeout` an operation may take, because it waits. */
  readonly waitsMs: Readonly<Record<string, number>>;
  /** The requests name no key, so the system has only one. */
  readonly hasOneKey: boolean;
  readonly isAtLeastOnce: boolean;
  /** Set for the workload `watch`. */
  readonly feed?: { readonly hasTransactions: boolean } | undefined;
  /** The optional functions that it leaves out. */
  readonly omittedFunctions: readonly string[];
  /** Throws `BadInputError` if a library or an environment variable is missing, or TLS cannot be used. */
  checkRequirements(deployment?: { readonly deterministic?: boolean }): Promise<void>;
  open(options: SessionOptions): ClientSession;
}

/** Undefined unless the loaded target has a description for the workload. */
export function describedClientOf(
  { clients }: { readonly clients: Readonly<Record<string, unknown>> },
  workload: string,
): DescribedClient | undefined {
  const client = clients[workload];
  return typeof client === 'function' ? (client as { described?: DescribedClient }).described : undefined;
}

/** Tells a description from the other forms of a client: a function, and a program. */
export function isClientDescription(client: unknown): client is ClientDescription {
  return typeof client === 'object' && client !== null && !('command' in client);
}

/** The set-up of a description has not succeeded in time, although no node has exited. */
export class ClientSetUpError extends FaultlineError {}

const OLD_DATA_ADVICE: readonly string[] = [
  'This may be real data, or what a check or a run has written. Unless each start creates it,',
  'it is outside the data directories of the nodes, as in {dir}, a shared volume or an external database.',
  'Give the test a store of its own: make the server keep its data in its working directory, {data}.',
];

export function misfitMessage(workload: string, misfit: Misfit): string {
  const { place, problem, exchanges, isOldData } = misfit;
  const shown = exchanges.flatMap((each) => [`  request   ${each.request}`, `  response  ${each.response}`]);
  if (misfit.mayHaveOverwritten) return [problem, ...shown].join('\n');
  if (isOldData) {
    const headline = `the system must start without data, but clients.${workload}.${place} ${problem}`;
    return [headline, ...shown, ...OLD_DATA_ADVICE].join('\n');
  }
  // The short form of resources has neither `clients` nor a protocol in its paths.
  const path = workload === 'resources' ? place.replace(/^\w+\./, '') : `clients.${workload}.${place}`;
  return [
    `${path} does not fit the system: ${problem}`,
    ...shown,
    'These requests ran one at a time and without faults, so the target probably describes them wrongly.',
  ].join('\n');
}
