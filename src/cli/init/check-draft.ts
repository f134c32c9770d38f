/** Starts the system of a draft, and sorts the draft's resources by the result of the check of the client. */
import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { UNFINISHED, unfinishedProblem } from '../../catalog/unfinished.ts';
import { Catalog } from '../../catalog.ts';
import { BadInputError, FaultlineError, messageOf } from '../../core/errors.ts';
import { checkResources, requestApiDocument } from '../../run/check-only.ts';
import { resolveScenario } from '../../run/resolve.ts';
import type { RunRequest } from '../../run.ts';
import { type Misfit, misfitMessage, type ResourceFindings } from '../../target/described-client.ts';
import type { Session } from '../command.ts';
import { type Draft, targetArgument } from './describe.ts';
import { environmentVariables } from './draft.ts';
import type { DraftedResource } from './resources.ts';
import { parentsByName, shownName } from './selection.ts';
import { rejection, type Source, servedSource } from './sources.ts';

export interface CheckedDraft {
  readonly kept: readonly DraftedResource[];
  /** The comment of each resource is the reason. */
  readonly rejected: readonly DraftedResource[];
  /** What a run will not test. */
  readonly notes: readonly string[];
}

const OPTION_FOR_FIELD = new Map<unknown, string>([
  ['run', '--run COMMAND, a target file or a Compose file'],
  ['port', '--port'],
  ['clientService', '--service'],
]);
const MANY_RESOURCES = 10;
const WITHOUT_CHECK = 'Without --check, init writes the draft for you to edit.';

/** Throws `BadInputError` if the system cannot be checked. Resolves to undefined after an interruption. */
export async function checkDraft(
  draft: Draft,
  on: string | undefined,
  session: Session,
): Promise<CheckedDraft | undefined> {
  const finished = finishedResources(draft.resources);
  if (finished.length === 0) {
    const [first] = draft.resources;
    const [other] = draft.leftOut;
    const none = other ? `${other.name} is left out, because ${other.reason}` : 'none was found';
    const cause = first ? `in ${shownName(first)}, ${unfinishedReason(first)}` : none;
    throw rejection(`the draft has no resource to check: ${cause}. ${WITHOUT_CHECK}`);
  }
  let count = 0;
  const onResource = (name: string): void => {
    const resource = finished.find((each) => each.name === name);
    session.terminal.note(
      `Checking ${++count} of ${finished.length}: ${resource ? shownName(resource) : name}`,
    );
  };
  if (finished.length > MANY_RESOURCES)
    session.terminal.note(`The draft has ${finished.length} resources. To check fewer, pass --only NAMES.`);
  const findings = await withSystem(draft, finished, { on, session, purpose: 'check the draft' }, (request) =>
    checkResources(request, { onResource, skipsPages: true }),
  );
  if (findings === undefined) return undefined;
  rejectOverwrite(findings, true);
  const kept = finished.filter(({ name }) => Object.hasOwn(findings.learned, name));
  const rejected = draft.resources
    .filter((each) => !kept.includes(each))
    .map((each) => {
      const misfit = findings.misfits.find(({ resource = each.name }) => resource === each.name);
      return {
        ...each,
        comment: misfit ? misfitReason(misfit) : unfinishedReason(each),
      };
    });
  return { kept, rejected, notes: notesOf(findings) };
}

/** No run follows that would report the anomalies. */
export function notesOf({ notes, anomalies = [] }: ResourceFindings): string[] {
  return [...notes, ...anomalies.map(({ message }) => message)];
}

/** Checks the resources of the user's own files. Resolves to undefined after an interruption. */
export async function checkTarget(
  target: string,
  isCompose: boolean,
  on: string | undefined,
  session: Session,
): Promise<ResourceFindings | undefined> {
  const { terminal, interrupt } = session;
  const request = await runRequest(target, isCompose, on, session);
  const onResource = (name: string): void => terminal.note(`Checking ${name}`);
  interrupt.notice = 'stopping the system';
  terminal.note(`Starting the system to check the resources of ${target}.`);
  try {
    const findings = await checkResources(request, { onResource, skipsPages: true });
    if (findings !== undefined) rejectOverwrite(findings);
    return findings;
  } catch (error) {
    if (interrupt.signal.aborted) return undefined;
    throw error instanceof FaultlineError ? new BadInputError(error.code, error.message, error) : error;
  } finally {
    terminal.live('');
  }
}

/** Throws `BadInputError` if the system serves none. Resolves to undefined after an interruption. */
export async function servedDocument(
  draft: Draft,
  on: string | undefined,
  session: Session,
): Promise<Source | undefined> {
  if (draft.summary !== undefined) throw rejection(`--check needs an HTTP service. ${WITHOUT_CHECK}`);
  // A client needs a resource, although nothing is sent to this one.
  const unused = { name: '/unused', entry: { text: 'a' } };
  const text = await withSystem(
    draft,
    [unused],
    { on, session, purpose: 'request its OpenAPI document' },
    requestApiDocument,
  );
  if (text === null)
    throw rejection(
      `no usual path has an OpenAPI document; give a document or a recording. ${WITHOUT_CHECK}`,
    );
  return text === undefined ? undefined : servedSource(text);
}

/** Such a resource is not merely left out of the draft, because the user may have a record to restore. */
function rejectOverwrite({ misfits }: ResourceFindings, isDraft = false): void {
  const overwrite = misfits.find(({ mayHaveOverwritten }) => mayHaveOverwritten);
  if (overwrite === undefined) return;
  const advice = isDraft && overwrite.sideEffect ? `\nNo file was written. ${WITHOUT_CHECK}` : '';
  throw new BadInputError('client-misfit', misfitMessage('resources', overwrite) + advice);
}

/** The resources in which, and in whose parents, nothing is left for the user to fill in. */
function finishedResources(resources: readonly DraftedResource[]): DraftedResource[] {
  const parents = parentsByName(resources);
  const unfinished = new Set<string>();
  for (const { name, entry } of resources)
    if (
      UNFINISHED.test(JSON.stringify([name, entry])) ||
      parents.get(name)!.some((each) => unfinished.has(each))
    )
      unfinished.add(name);
  return resources.filter(({ name }) => !unfinished.has(name));
}

function unfinishedReason({ name, entry }: DraftedResource): string {
  const open = UNFINISHED.exec(JSON.stringify([name, entry]))?.[0];
  return `only you can replace ${open ?? 'the TODO of its parent'}`;
}

export function misfitReason({ problem, exchanges }: Misfit): string {
  const shown = exchanges.slice(0, 1).map(({ request, response }) => `${request} gave ${response}`);
  return [problem, ...shown].join('\n');
}

function rejectUnrunnable(text: string): void {
  const open = unfinishedProblem(parse(text));
  if (open !== undefined) {
    const option = OPTION_FOR_FIELD.get(open.path.at(-1));
    throw rejection(
      option
        ? `--check must start and reach your server, so give ${option}`
        : `${open.message}. ${WITHOUT_CHECK}`,
    );
  }
  const unset = environmentVariables(text).filter((name) => process.env[name] === undefined);
  if (unset.length > 0) throw rejection(`--check needs ${unset.join(' and ')} in the environment`);
}

async function runRequest(
  target: string,
  isCompose: boolean,
  on: string | undefined,
  { terminal, interrupt }: Session,
): Promise<RunRequest> {
  const catalog = new Catalog();
  const input = { target, workload: 'resources', settings: isCompose ? { egress: 'block' } : {} };
  return {
    scenario: await resolveScenario(on === undefined ? input : { ...input, on }, catalog),
    catalog,
    signal: interrupt.signal,
    onPhase: (doing) => terminal.live(doing),
    onNote: (note) => terminal.note(note),
  };
}

async function withSystem<T>(
  draft: Draft,
  resources: readonly DraftedResource[],
  { on, session, purpose }: { on: string | undefined; session: Session; purpose: string },
  work: (request: RunRequest) => Promise<T | undefined>,
): Promise<T | undefined> {
  const { terminal, interrupt } = session;
  const text = draft.text(resources);
  rejectUnrunnable(text);
  // The file is beside the draft, because {dir} and the paths of a Compose project are relative to it.
  const name = `.draft-${randomUUID().slice(0, 8)}.yaml`;
  const file = path.join(path.dirname(draft.file), name);
  const remove = (): void => rmSync(file, { force: true });
  try {
    writeFileSync(file, text, { flag: 'wx' });
  } catch (error) {
    throw new BadInputError('cannot-write', `cannot create ${draft.file}: ${messageOf(error)}`, error);
  }
  interrupt.notice = 'stopping the system; no file is written';
  interrupt.onForcedExit(remove);
  try {
    terminal.note(`Starting the system to ${purpose}.`);
    return await work(await runRequest(targetArgument(draft, file), draft.project.length > 0, on, session));
  } catch (error) {
    if (interrupt.signal.aborted) return undefined;
    if (!(error instanceof FaultlineError)) throw error;
    const cause = error.message.replaceAll(name, path.basename(draft.file));
    throw new BadInputError(error.code, `${cause}\nNo file was written. ${WITHOUT_CHECK}`, error);
  } finally {
    terminal.live('');
    remove();
  }
}
