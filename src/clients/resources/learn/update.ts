/** Learns the request that updates a record, and the fields that it can change. */
import type { WrittenFields } from '../../../core/resources.ts';
import type { Step } from '../../protocol.ts';
import { placeholdersIn } from '../../template.ts';
import type { ResourceAttempt } from '../resource.ts';
import { HEADERS, UNSUPPORTED, UPDATE_METHODS } from './conventions.ts';
import { markPlaces } from './identity.ts';
import { inheritedHeaders, itemPath, VERSION_REQUIRED, versionedSteps } from './item-writes.ts';
import { dotted, leavesIn, partAt } from './json-search.ts';
import { described, extended, type Lab, lacksBody, lastResponse, type Specimen } from './lab.ts';
import type { BodyFormat } from './layout.ts';
import { operationAdvice } from './operation-advice.ts';
import { resetBy, unnamedChanges } from './reset-fields.ts';
import { awaitTask } from './task.ts';

/**
 * What an update of one field did. `unseen`: no read shows the update, although its response has the new
 * value or the user has described the request. `unconfirmed`: nothing shows that the server supports the
 * change. `erased`: the update also changed other fields. `moved`: the id changed.
 */
type Effect = 'applied' | 'unseen' | 'unconfirmed' | 'ignored' | 'rejected' | 'erased' | 'moved';

interface Trial {
  steps: readonly Step[];
  readonly effects: Map<string, Effect>;
  readonly attempts: ResourceAttempt[];
  /** By field: its first update that was acknowledged, and the read that did not show that update. */
  readonly unshown: Map<string, UnshownUpdate>;
  /** By field: the other fields that its update has changed. */
  readonly sideEffects: Map<string, readonly string[]>;
}

interface UnshownUpdate {
  readonly attempts: readonly ResourceAttempt[];
  /** The response has the new value. */
  readonly isEchoed: boolean;
}

export async function learnUpdate(lab: Lab, format: BodyFormat): Promise<void> {
  if (lab.given.update === false) return;
  const fields = lab.fields.filter(
    (field) => field !== lab.draft.id && !lab.draft.immutable?.includes(field),
  );
  const trials = await new UpdateSearch(lab, fields).trials(format);
  const usable = trials.filter(
    (trial) => !lacksBody(lab.steps('update')) || fieldsWith(trial, 'erased').length === 0,
  );
  const [best] = usable.toSorted((a, b) => changedFields(b).length - changedFields(a).length);
  const isSeen = best !== undefined && changedFields(best).length > 0;
  const chosen = isSeen ? best : unseenUpdate(usable);
  await reportSideEffects(lab, chosen, trials);
  if (chosen === undefined) return learnNoUpdate(lab, trials);
  const mutable = isSeen ? changedFields(chosen) : fieldsWith(chosen, 'unseen');
  reportLostUpdates(lab, chosen, isSeen);
  lab.learn({ update: described(chosen.steps) });
  const immutable = lab.fields.filter((field) => !mutable.includes(field));
  const unexpected = fields.filter((field) => immutable.includes(field)).join(', ');
  if (lab.given.immutable === undefined && immutable.length > 0) lab.learn({ immutable });
  if (unexpected === '') return;
  if (lab.given.immutable !== undefined)
    lab.note(`an update did not change ${unexpected}; check "immutable"`);
  else lab.note(`updates leave out ${unexpected}, because a change was rejected, ignored or moved the id`);
}

/** PATCH promises to keep the fields that it does not name, and so does a user who describes `{changes}`. */
async function reportSideEffects(
  lab: Lab,
  chosen: Trial | undefined,
  trials: readonly Trial[],
): Promise<void> {
  const isGiven = !lacksBody(lab.steps('update'));
  const mustKeep = ({ steps }: Trial): boolean => isPartial(steps) && (isGiven || isPatch(steps));
  const trial =
    chosen && mustKeep(chosen) ? chosen : trials.find((each) => mustKeep(each) && each.sideEffects.size > 0);
  const advice = 'if it replaces the record, send {record} in "update"';
  const examined = new Set<string>();
  for (const [field, others] of trial?.sideEffects ?? []) {
    if (others.every((other) => examined.has(other))) continue;
    for (const other of others) examined.add(other);
    const reset = await resetBy(lab, trial!.steps, field);
    if (reset === undefined) continue;
    const problem = `an update of only ${field} reset ${reset.changes.join(', ')}; ${advice}`;
    return lab.anomalies.add('fields-reset', problem, reset.attempts);
  }
  for (const field of chosen ? fieldsWith(chosen, 'erased').slice(0, 1) : []) {
    const others = chosen!.sideEffects.get(field)?.join(', ') ?? 'the fields beside it';
    const requests = chosen!.steps.map(({ request, sql }) => request ?? sql).filter(Boolean);
    lab.note(`an update of ${field} (${requests.join(', ')}) also changed ${others}; ${advice}`);
  }
}

/** An update that no read shows may be of a field that cannot change, unless something says that it can. */
function reportLostUpdates(lab: Lab, { unshown, effects }: Trial, isAnySeen: boolean): void {
  for (const [field, { attempts, isEchoed }] of unshown) {
    const isChangeable = effects.get(field) === 'applied' || effects.get(field) === 'erased';
    if (isAnySeen && !isChangeable && !isEchoed && lab.given.immutable === undefined) continue;
    const advice = isAnySeen
      ? 'if the field cannot change, list it in "immutable"'
      : 'if the request is wrong, correct "update"';
    const problem = `an update of ${field} was acknowledged, but no read showed it`;
    const text = isChangeable ? problem : `${problem}; ${advice}`;
    lab.anomalies.addUnlessLagging('read', 'lost-update', text, attempts);
  }
}

/**
 * No read has shown that a partial update retains the other fields, and HTTP promises that only for PATCH.
 * The whole record is correct either way.
 */
function unseenUpdate(trials: readonly Trial[]): Trial | undefined {
  const unseen = trials.filter((trial) => fieldsWith(trial, 'unseen').length > 0);
  return unseen.find(({ steps }) => !isPartial(steps) || isPatch(steps)) ?? unseen[0];
}

function isPatch(steps: readonly Step[]): boolean {
  return steps.some(({ request }) => request?.startsWith('PATCH'));
}

function isPartial(steps: readonly Step[]): boolean {
  return placeholdersIn(steps).some(({ name }) => /^changes\b/.test(name));
}

function learnNoUpdate(lab: Lab, trials: readonly Trial[]): void {
  const isUnderstood = ({ attempts: [first] }: Trial): boolean =>
    first !== undefined && !UNSUPPORTED.includes(lastResponse(first)?.status);
  const attempts = (trials.find(isUnderstood) ?? trials[0])?.attempts.slice(0, 2) ?? [];
  const reason = attempts[0] === undefined ? '' : ` (${lab.reason(attempts[0])})`;
  if (lab.given.update)
    throw lab.misfit(
      'update',
      attempts,
      `it changed no field${reason}; correct it, or write "update: false"`,
    );
  lab.learn({ update: false });
  const cause = reason ? `no PATCH, PUT or POST changed a field${reason}` : 'no request for them is known';
  const isVersionRequired = VERSION_REQUIRED.includes(attempts[0] && lastResponse(attempts[0])?.status);
  if (!lacksBody(lab.steps('conditionalUpdate'))) {
    if (!isVersionRequired)
      lab.note(`only conditional updates are tested, because without a version, ${cause}`);
    return;
  }
  const advice = isVersionRequired
    ? 'if an update must name the version of its record, describe it as "conditionalUpdate"; otherwise '
    : 'if records can change, put a changeable field into the example, or ';
  lab.note(`updates are not tested, because ${cause}; ${advice}${operationAdvice(lab, 'update')}`);
}

function fieldsWith({ effects }: Trial, ...wanted: Effect[]): string[] {
  return [...effects].filter(([, effect]) => wanted.includes(effect)).map(([field]) => field);
}

function changedFields(trial: Trial): string[] {
  return fieldsWith(trial, 'applied', 'erased');
}

/** The marks that the steps need in order to change only `changes`. */
export function marksToSend(
  steps: readonly Step[],
  specimen: Specimen,
  changes: WrittenFields,
): WrittenFields {
  return isPartial(steps) ? changes : { ...specimen.fields, ...changes };
}

export function newMutableMarks(lab: Lab): WrittenFields {
  return lab.newMarks(lab.fields.filter((field) => !lab.draft.immutable?.includes(field)));
}

class UpdateSearch {
  readonly #lab: Lab;
  readonly #fields: readonly string[];
  readonly #hasGivenBody: boolean;
  /** A record whose state is known. */
  #specimen: Specimen | undefined;

  constructor(lab: Lab, fields: readonly string[]) {
    this.#lab = lab;
    this.#fields = fields;
    this.#hasGivenBody = !lacksBody(lab.steps('update'));
  }

  async trials({ partial, whole, wholeWithId }: BodyFormat): Promise<Trial[]> {
    const lab = this.#lab;
    const given = lab.steps('update');
    if (this.#hasGivenBody) return [await this.#trial(given)];
    const path = itemPath(lab);
    const methods = path === undefined ? [] : UPDATE_METHODS;
    const requests =
      given.length > 0 ? given : methods.map((method): Step => ({ request: `${method} ${path}` }));
    const headers = inheritedHeaders(lab.steps('create')[0]!);
    const mergePatch = { ...headers, [HEADERS.format]: 'application/merge-patch+json' };
    const bodies = [partial, whole, wholeWithId].map((json): Step => ({ ...(headers && { headers }), json }));
    const trials: Trial[] = [];
    for (const bare of requests) {
      const forms = bare.request!.startsWith('PATCH')
        ? bodies.toSpliced(1, 0, { headers: mergePatch, json: partial ?? whole })
        : bodies;
      let isFound = false;
      for (const form of forms.filter(({ json }) => json !== undefined)) {
        const trial = await this.#trial(extended([bare], 0, form));
        trials.push(trial);
        if (trial.attempts.some((each) => lastResponse(each)?.status === 405)) break;
        if (fieldsWith(trial, 'applied').length === 0 || fieldsWith(trial, 'erased').length > 0) continue;
        // A field may have been rejected only because the body lacked a required one.
        if (fieldsWith(trial, 'rejected').length === 0) return trials;
        isFound = true;
      }
      if (isFound) break;
    }
    return trials;
  }

  async #trial(steps: readonly Step[]): Promise<Trial> {
    const trial: Trial = {
      steps,
      effects: new Map(),
      attempts: [],
      unshown: new Map(),
      sideEffects: new Map(),
    };
    for (const field of this.#fields) {
      const effect = await this.#effect(trial, field);
      trial.effects.set(field, effect);
      if (this.#hasGivenBody) continue;
      const last = trial.attempts.at(-1);
      const isUnsupported = effect === 'rejected' && last && UNSUPPORTED.includes(lastResponse(last)?.status);
      if (effect === 'erased' || isUnsupported) break;
    }
    // One lost update, or one passing error, must not make a field immutable.
    if (this.#hasGivenBody || fieldsWith(trial, 'applied').length > 0)
      for (const field of fieldsWith(trial, 'unseen', 'unconfirmed', 'rejected'))
        trial.effects.set(field, await this.#effect(trial, field));
    return trial;
  }

  async #effect(trial: Trial, field: string): Promise<Effect> {
    const lab = this.#lab;
    const specimen = this.#specimen ?? (await lab.create());
    this.#specimen = undefined;
    const before = (await lab.read(specimen)).record;
    const changes = lab.newMarks([field]);
    const update = await this.#acknowledged(trial, specimen, changes);
    if (update === undefined) {
      if (lab.shows((await lab.read(specimen)).record, specimen.fields)) this.#specimen = specimen;
      return 'rejected';
    }
    const { body, headers } = lastResponse(update)!;
    const isDenied =
      markPlaces(lab, body, specimen).has(field) || /html/.test(`${headers?.['content-type']}`);
    const read = await lab.readUntil(
      specimen,
      ({ record }) => isDenied || !lab.shows(record, specimen.fields),
    );
    trial.attempts.push(read);
    if (!read.record) {
      lab.moveResponses.push(body);
      return 'moved';
    }
    if (lab.shows(read.record, specimen.fields)) {
      if (isDenied) return 'ignored';
      const isEchoed = markPlaces(lab, body, { ...specimen, fields: changes }).has(field);
      if (!trial.unshown.has(field)) trial.unshown.set(field, { attempts: [update, read], isEchoed });
      return isEchoed || lab.given.update ? 'unseen' : 'unconfirmed';
    }
    specimen.fields = { ...specimen.fields, ...changes };
    if (!lab.shows(read.record, changes)) return 'ignored';
    if (String(lab.resource.idOf(read.record)) !== String(lab.resource.idOf(before))) return 'moved';
    const others = unnamedChanges(lab, field, before, read.record).map(dotted);
    if (others.length > 0) trial.sideEffects.set(field, others);
    if (!lab.shows(read.record, specimen.fields) || this.#hasLostPlainField(before, read.record))
      return 'erased';
    this.#specimen = specimen;
    return 'applied';
  }

  async #acknowledged(
    trial: Trial,
    specimen: Specimen,
    changes: WrittenFields,
  ): Promise<ResourceAttempt | undefined> {
    const lab = this.#lab;
    const fields = marksToSend(trial.steps, specimen, changes);
    const send = (update: readonly Step[]) => lab.change('update', specimen, { fields }, { update });
    let attempt = await send(trial.steps);
    if (attempt === undefined) return undefined;
    const isPlain = !this.#hasGivenBody && trial.steps.length === 1;
    const versioned = isPlain ? versionedSteps(lab, trial.steps[0]!, attempt) : undefined;
    const retry = versioned && (await send(versioned));
    if (retry?.completion.type === 'ok') [attempt, trial.steps] = [retry, versioned!];
    const { steps, failure } = await awaitTask(lab, trial.steps, attempt);
    trial.steps = steps;
    trial.attempts.push(failure ?? attempt);
    return attempt.completion.type === 'ok' && failure === undefined ? attempt : undefined;
  }

  #hasLostPlainField(before: unknown, after: unknown): boolean {
    const { draft, fields } = this.#lab;
    const plain = leavesIn(draft.example).filter(({ path }) => !fields.includes(dotted(path)));
    return plain.some(({ path }) => partAt(before, path) && !partAt(after, path));
  }
}
