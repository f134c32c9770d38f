/**
 * Checks the records of an ordinary application, which clients create, read, update, delete and list. Each id
 * must be linearizable, unless its resource accepts a weaker promise. A list reads each record separately,
 * so it need not be a snapshot. `src/core/resources.ts` defines the operations.
 */

import * as v from 'valibot';
import {
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  type ResourceShape,
  type Warning,
  WEAKER_PROMISES,
  type WeakerPromise,
  warning,
  withWarnings,
} from '../../src/index.ts';
import { clientFs } from '../lib/client-ops.ts';
import { Findings, unknownResult, validResult } from '../lib/findings.ts';
import { skippingMalformed } from '../lib/malformed-responses.ts';
import { NAMES_OR_NONE, oneOf, optional, parseOptions, TEXT } from '../lib/options.ts';
import { counted } from '../lib/wording.ts';
import { acceptLine, suspectFaults } from './advice.ts';
import { ANOMALIES, ANOMALY_TRAITS, LAG_ANOMALIES } from './anomalies.ts';
import { type Budgets, checkResource, type Resource } from './check-resource.ts';
import { allowsLag } from './decide.ts';
import { explain } from './explain.ts';
import { operationsByResource, requestDefect, responseDefect, seemsCut } from './operations.ts';
import { untestedWarning } from './untested.ts';

export { allowsLag, operationsByResource, seemsCut };

const NAME = 'resources';

const ACCEPT = optional(
  v.pipe(NAMES_OR_NONE, v.array(v.pipe(v.string(), v.trim(), oneOf(WEAKER_PROMISES)))),
  [],
);
const EXPECTED_SHAPES = 'a list of resources, each with a name';
/** The workload supplies the shapes, so their other fields are not validated. */
const SHAPES = v.array(
  v.looseObject({ name: TEXT, accept: ACCEPT }, ({ path }) => (path ? 'a string' : EXPECTED_SHAPES)),
  EXPECTED_SHAPES,
);
const OPTIONS = { accept: ACCEPT, resources: optional(SHAPES, []) } as const;

/** Options of `resources`. */
export interface ResourcesOptions {
  /** What is known about each resource. One that is omitted has no upsert, and accepts only `accept`. */
  readonly resources?: readonly ResourceShape[];
  /** The weaker promises that all resources accept, besides their own. */
  readonly accept?: readonly WeakerPromise[];
}

/** Checks that each record behaves as a single copy. Throws `BadInputError` for an unknown promise. */
export function resources(options: ResourcesOptions = {}): Checker {
  const { resources: shapes = [] } = options;
  const common = parseOptions(NAME, { accept: options.accept }, OPTIONS).accept;
  const described = (name: string): Resource => {
    const {
      accept = [],
      hasUpsert = false,
      uniqueFields = [],
    } = shapes.find((each) => each.name === name) ?? {};
    return { name, accept: [...new Set([...accept, ...common])], hasUpsert, uniqueFields };
  };
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: allowsLag([...common, ...shapes.flatMap(({ accept }) => accept)]) ? LAG_ANOMALIES : [],
    ...configurable(resources, options),
    check: skippingMalformed(
      ({ f, value }) => responseDefect(f, value) !== null,
      (history, context) => check(history, context, described, shapes),
    ),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'records that are created, read, updated, deleted and listed each behave as a single copy',
  anomalies: ANOMALIES,
  create(options) {
    const { accept, resources: shapes } = parseOptions(NAME, options, OPTIONS);
    return resources({ accept, resources: shapes as unknown as ResourceShape[] });
  },
  suggest(history, known) {
    if (known?.realtime === false || !clientFs(history).has('create')) return undefined;
    let op = 0;
    while (!history.isClient(op) || history.fAt(op) !== 'create') op++;
    return requestDefect('create', history.keyAt(op), history.valueAt(op)) === null ? {} : undefined;
  },
};
export default plugin;

function check(
  history: History,
  context: CheckContext,
  described: (name: string) => Resource,
  shapes: readonly ResourceShape[],
): CheckResult {
  if (context.realtime === false)
    return unknownResult(NAME, 'the history has no real-time order, so what a read must show is unknown');
  const byResource = operationsByResource(history);
  if (typeof byResource === 'string') return unknownResult(NAME, byResource);
  const budgets: Budgets = { verdict: { steps: context.stepsMax }, explanation: { steps: context.stepsMax } };
  const findings = new Findings(ANOMALY_TRAITS);
  const stats = { resources: byResource.size, records: 0, examinedRecords: 0, undecidedRecords: 0 };
  const accepted = new Set<WeakerPromise>();
  const remedies = new Set<WeakerPromise | undefined>();
  const warnings: Warning[] = [];
  /** The remedies of anomalies that no fault can have caused. */
  const faultFreeRemedies = new Set<WeakerPromise>();
  for (const [name, operations] of byResource) {
    const resource = described(name);
    const result = checkResource(resource, operations, budgets);
    for (const finding of result.findings) {
      findings.add(finding.type, () => explain(history, resource, finding, context.faults));
      for (const promise of finding.remedy ?? [undefined]) remedies.add(promise);
      if (suspectFaults(history, finding, context.faults).length === 0)
        for (const promise of finding.remedy ?? []) faultFreeRemedies.add(promise);
    }
    for (const promise of resource.accept) accepted.add(promise);
    stats.records += result.records;
    stats.examinedRecords += result.examined;
    stats.undecidedRecords += result.undecided;
    const { lists } = operations;
    const about = { subject: name };
    if (result.examined === 0) warnings.push(warning('records-unchecked', about));
    else if (allowsLag(resource.accept) && lists.length > 0 && !lists.some(({ isFinal }) => isFinal))
      warnings.push(warning('no-final-list', about));
    else if (lists.findLast(({ isFinal }) => isFinal)?.isComplete === false)
      warnings.push(warning('final-list-incomplete', about));
    else if (seemsCut(operations))
      warnings.push(warning('list-may-be-cut', { ...about, limit: operations.longestList?.possibleLimit }));
  }
  const scope = `${counted(stats.records, 'record')} of ${counted(stats.resources, 'resource')}`;
  const observer = allowsLag([...accepted]) ? 'read or list that must be up to date' : 'read or list';
  const examined: Examined = {
    count: stats.examinedRecords,
    unit: 'records',
    ifNone: `no ${observer} followed the creation of a record, so there is nothing to check`,
  };
  if (findings.count > 0) {
    const result = findings.result({ checker: NAME, scope, stats, examined });
    if (remedies.has(undefined)) return result;
    const line = acceptLine(WEAKER_PROMISES.filter((each) => remedies.has(each) || accepted.has(each)));
    const caveat = faultFreeRemedies.size < remedies.size ? ', but a fault may be the cause' : '';
    return { ...result, summary: `${result.summary}; if that is intended, add \`${line}\`${caveat}` };
  }
  if (stats.undecidedRecords > 0) {
    const reason = `no violation found, but the search reached its limit on ${stats.undecidedRecords} of ${scope}`;
    return { ...unknownResult(NAME, reason), stats };
  }
  const summary = `${scope}: no anomaly${accepted.size > 0 ? ` under \`${acceptLine([...accepted])}\`` : ''}`;
  for (const { name, hasPartialUpdate, updatedFields } of shapes)
    if (hasPartialUpdate && updatedFields?.length === 1)
      warnings.push(warning('one-updated-field', { subject: name }));
    else if (hasPartialUpdate === false && updatedFields?.length > 0)
      warnings.push(warning('whole-record-updates', { subject: name }));
  const singleRunWarning = examined.count > 0 && untestedWarning(history, shapes);
  const result = validResult({
    checker: NAME,
    summary,
    stats: singleRunWarning ? { ...stats, singleRunWarning } : stats,
    examined,
  });
  return withWarnings(result, examined.count > 0 ? warnings : []);
}
