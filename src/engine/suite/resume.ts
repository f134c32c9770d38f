/** Decides whether stored results may be continued. Those of another night, test or program must not be. */
import { BadInputError } from '../../core/errors.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { codeRunBy } from '../../store/scenario-modules.ts';
import { displayPath } from '../../text/format.ts';
import { shardText } from './shard.ts';
import { hasEnded, readOutcome, type SuiteHead, type SuiteStore } from './suite-store.ts';
import { type Cell, inputOf, isError } from './unit.ts';

/** How `other` differs from `head`, if their results cannot be combined. The shard is not compared. */
export function differenceOf(head: SuiteHead, other: SuiteHead): string | null {
  const facts = ({ name, night, provenance }: SuiteHead) => ({
    name,
    night,
    commit: provenance.git,
    'version of faultline': provenance.faultline,
  });
  const [ours, theirs] = [facts(head), facts(other)];
  const name = (Object.keys(ours) as (keyof typeof ours)[]).find((each) => ours[each] !== theirs[each]);
  if (name !== undefined) return `its ${name} is ${theirs[name]}, not ${ours[name]}`;
  const idsOf = ({ cells }: SuiteHead) => JSON.stringify(cells.map(({ id, seeds }) => [id, seeds]));
  if (idsOf(head) !== idsOf(other)) return 'its tests differ';
  if (head.fingerprint === undefined || other.fingerprint === undefined) return null;
  if (head.fingerprint.tests !== other.fingerprint.tests) return 'its tests have other options';
  if (head.fingerprint.code === other.fingerprint.code) return null;
  return 'it tested other code (every source file of the project counts, even a new one)';
}

/** The suite that the command line and the suite file describe. */
export interface PlannedSuite {
  readonly head: SuiteHead;
  readonly cells: readonly Cell[];
}

export function checkResumable(store: SuiteStore, planned: PlannedSuite): void {
  const why = whyNotResumable(store, planned);
  if (why === null) return;
  const advice = 'omit --resume, or name another directory with --out, to start a new one';
  throw new BadInputError('suite-changed', `${displayPath(store.dir)} cannot be resumed: ${why}; ${advice}`);
}

export function whyNotResumable(store: SuiteStore, { head, cells }: PlannedSuite): string | null {
  const partOf = ({ shard }: SuiteHead) => (shard === null ? 'a whole suite' : shardText(shard));
  if (partOf(store.head) !== partOf(head)) return `it is ${partOf(store.head)}, not ${partOf(head)}`;
  if (store.head.lacksShards)
    return 'it is the merge of incomplete shards, which you can resume and merge again';
  return (
    differenceOf(survivesUpgrade(store, head) ? beforeUpgrade(head, store.head) : head, store.head) ??
    store.damage() ??
    foreignResult(store, cells) ??
    unverifiable(store, cells)
  );
}

/**
 * An earlier release's suite stays resumable, like all its stored data, but a finished one must not stand in
 * for a run of this version. Version 0.1.0 stored no fingerprint; `unverifiable` decides about its suites.
 */
function survivesUpgrade(store: SuiteStore, { provenance }: SuiteHead): boolean {
  if (store.head.fingerprint === undefined) return true;
  const order = store.head.provenance.faultline.localeCompare(provenance.faultline, 'en', { numeric: true });
  return order < 0 && isPending(store);
}

/**
 * `head` without what an upgrade of faultline has changed: its version, and the code of the bundled
 * targets.
 */
function beforeUpgrade(head: SuiteHead, stored: SuiteHead): SuiteHead {
  const provenance = { ...head.provenance, faultline: stored.provenance.faultline };
  const [ours, theirs] = [head.fingerprint, stored.fingerprint];
  const hasSameUserCode = ours && theirs && (ours.userCode === null || ours.userCode === theirs.userCode);
  return { ...head, provenance, ...(hasSameUserCode && { fingerprint: { ...ours, code: theirs.code } }) };
}

/** It was interrupted, or some of its seeds could not be run. */
export function isPending({ dir, lines }: SuiteStore): boolean {
  return !hasEnded(dir) || lines.some(isError);
}

/** Stored scenarios are run again, so they may name only the suite file's modules and deployments. */
function foreignResult({ lines }: SuiteStore, cells: readonly Cell[]): string | null {
  const inputs = cells.map(inputOf);
  const named = new Set(inputs.flatMap((input) => [...codeRunBy(input), input.on]));
  const other = lines
    .flatMap((line) => (isError(line) ? [] : [...codeRunBy(line.scenario), line.scenario.on]))
    .find((name) => !named.has(name));
  return other === undefined ? null : `its results name ${other}, which the suite file does not`;
}

/** Without a fingerprint, the stored scenarios still show the options, but nothing shows the code. */
function unverifiable({ dir, head, lines }: SuiteStore, cells: readonly Cell[]): string | null {
  if (head.fingerprint !== undefined) return null;
  const inputs = new Map(cells.map((cell) => [cell.id, inputOf(cell)]));
  if (lines.some((line) => !isError(line) && contradicts(line.scenario, inputs.get(line.cell))))
    return 'its tests have other options';
  const outcome = readOutcome(dir);
  if (outcome === null || outcome.valid === false || lines.some(isError)) return null;
  return 'it has finished, and does not record which code it tested';
}

function contradicts(scenario: Scenario, input: ScenarioInput | Scenario | undefined): boolean {
  if (input === undefined) return true;
  const differs = (given: unknown, stored: unknown) =>
    typeof given !== 'object' && String(given) !== String(stored);
  return (
    Object.entries(input).some(
      ([name, given]) => typeof given === 'number' && differs(given, scenario[name as keyof Scenario]),
    ) ||
    Object.entries(input.settings ?? {}).some(([name, given]) =>
      differs(given, scenario.settings[name]?.value),
    )
  );
}
