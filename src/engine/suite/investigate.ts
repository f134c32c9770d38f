/** After all seeds have run, gives each cell that is not valid its own stored run, and names its failures. */
import { hash } from 'node:crypto';
import { asFailure } from '../../core/reproduction.ts';
import { SUITE_FILES } from '../../core/runs-layout.ts';
import { containedPath } from '../../store/contained-file.ts';
import { reproductionText } from '../../store/reproduction-file.ts';
import { displayPath } from '../../text/format.ts';
import { type Context, inStep } from '../context.ts';
import { recordedRun } from '../recorded-run.ts';
import { cellVerdicts, countedOf } from './cell-outcome.ts';
import { descriptionOf } from './description.ts';
import { type InvalidLine, isInvalid, type Symptom, symptomOfLine } from './failure-kind.ts';
import { bareFinding, reportOf, shrunkFinding, storeSighting, type Workbench } from './finding.ts';
import { attribute, type Lead } from './needs.ts';
import type { Finding } from './triage.ts';
import { type Cell, isError, isUnconfirmed, type UnitLine, type UnitResult } from './unit.ts';

/** If everything is broken, more would not be read. Known failures do not count. */
const FAILURES_SHRUNK_MAX = 10;
const CELL_RUNS_MAX = 100;
const DIGEST_CHARS = 12;

export interface Investigation extends Workbench {
  readonly cells: readonly Cell[];
}

/** Continues where an earlier attempt stopped. */
export async function investigate(request: Investigation, context: Context): Promise<void> {
  const { store, known } = request;
  const investigator = new Investigator(request, context);
  const nextSeeds = () =>
    countedOf(store)
      .flatMap(({ lines }) => lines.slice(-1).filter(isInvalid))
      .filter(({ cell, place }) => !store.triage.examined.some((e) => e.cell === cell && e.place === place));
  const mayBeKnown = (line: InvalidLine) => Number(known.mayInclude(symptomOfLine(line)));
  // Each round takes one seed of every cell that has had only known failures so far.
  for (let seeds = nextSeeds(); seeds.length > 0; seeds = nextSeeds()) {
    for (const line of seeds.toSorted((a, b) => mayBeKnown(a) - mayBeKnown(b))) {
      if (context.signal.aborted) return;
      await investigator.examine(line);
    }
  }
  await investigator.storeUnknownRuns();
}

class Investigator {
  readonly #request: Investigation;
  readonly #context: Context;

  constructor(request: Investigation, context: Context) {
    this.#request = request;
    this.#context = context;
  }

  /** Attributes the seed to the known failures of its cell, and shrinks what they do not account for. */
  async examine(line: InvalidLine): Promise<void> {
    const { store, known } = this.#request;
    const { cell, place } = line;
    const earlier = store.triage.findings.filter((each) => each.cell === cell && each.place !== null);
    const findings: Finding[] = [];
    const signatures = new Set<string>();
    const whole = this.#leadOf(line);
    let isKnown = true;
    while (isKnown) {
      const all = [...earlier, ...findings].filter((each) => known.includes(each));
      const isStrict = all.every((each) => known.isAcknowledged(each));
      const { cause, rest } =
        all.length === 0
          ? { cause: undefined, rest: whole }
          : await inStep(`comparing seed ${line.seed} with the known failures`, this.#context, () =>
              attribute(whole, { known: all, isStrict }, this.#context),
            );
      if (this.#context.signal.aborted) return;
      if (cause !== undefined) signatures.add(cause.signature);
      // A seed that was just shrunk to a known failure need not be shrunk again in the same way.
      if (rest === undefined || (rest === whole && findings.length > 0)) break;
      const finding = await this.#find(line, rest, rest === whole);
      signatures.add(finding.signature);
      if (all.some(({ signature }) => signature === finding.signature)) break;
      findings.push(finding);
      isKnown = known.includes(finding);
    }
    // An interrupted experiment proves nothing, so the seed is left to `--resume`.
    if (this.#context.signal.aborted) return;
    store.addTriage({ findings, examined: [{ cell, place, signatures: [...signatures], isKnown }] });
  }

  async #find(line: InvalidLine, lead: Lead, isWhole: boolean): Promise<Finding> {
    const { store, known, shrinkS } = this.#request;
    const { cell, place, reproduce } = line;
    const symptom = lead.symptom ?? symptomOfLine(line);
    const unexpected = store.triage.findings.filter((each) => !known.includes(each));
    const mayBeKnown = known.mayInclude(symptom);
    if (line.run !== undefined) {
      const run = { dir: containedPath(store.runsDir, line.run), failure: symptom };
      return { ...bareFinding(line), ...(await descriptionOf(run, this.#context)) };
    }
    if (!mayBeKnown && unexpected.length >= CELL_RUNS_MAX) return bareFinding(line);
    const replayedHash = isWhole && line.verified ? line.traceHash : null;
    const { file: own, ...filed } = this.#filed(line, lead, symptom);
    const sighting = { lead: filed, symptom, cell, place, replayedHash };
    const stored = await storeSighting(sighting, store, this.#context);
    if (isWhole && !this.#context.signal.aborted)
      store.addTriage({ provisional: [{ ...stored.finding, reproduce }] });
    const finding =
      shrinkS > 0 && !mayBeKnown && unexpected.length >= FAILURES_SHRUNK_MAX
        ? { ...stored.finding, note: `only ${FAILURES_SHRUNK_MAX} new failures are shrunk` }
        : await shrunkFinding(stored, this.#request, this.#context);
    // The command of the seed would lead with the known failure.
    const file = isWhole ? undefined : (finding.shrunk?.file ?? own);
    return { ...finding, reproduce, ...(file !== undefined && { file }) };
  }

  /** The command of a seed cannot reproduce a run from which faults were removed, so that gets a file. */
  #filed(line: InvalidLine, lead: Lead, symptom: Symptom): Lead & { readonly file?: string } {
    const { scenario, plan } = lead;
    if (plan === undefined || plan === this.#leadOf(line).plan) return lead;
    const text = reproductionText({ version: 1, scenario, plan, failure: asFailure(symptom) });
    const file = `${SUITE_FILES.runs}/${symptom.id}-${hash('sha256', text).slice(0, DIGEST_CHARS)}.json`;
    const written = this.#request.store.write(file, text);
    return { scenario: { ...scenario, file: displayPath(written) }, plan, file };
  }

  async storeUnknownRuns(): Promise<void> {
    const { store } = this.#request;
    const witnesses = cellVerdicts(store, false)
      .flatMap(({ valid, witness }) => (valid === 'unknown' && witness && !isError(witness) ? witness : []))
      .filter((line) => line.run === undefined && !isUnconfirmed(line));
    for (const line of witnesses.slice(0, CELL_RUNS_MAX)) {
      const { reproduce } = line;
      if (this.#context.signal.aborted) return;
      if (store.triage.unknownRuns.some((each) => each.reproduce === reproduce)) continue;
      const request = { ...this.#leadOf(line), runsDir: store.runsDir, report: true };
      const run = await recordedRun(request, this.#context);
      if (!this.#context.signal.aborted)
        store.addTriage({ unknownRuns: [{ reproduce, report: reportOf(run, store) }] });
    }
  }

  #leadOf({ cell, scenario, plan: variant }: UnitLine & UnitResult): Lead {
    const { work } = this.#request.cells.find(({ id }) => id === cell)!;
    const plan = variant ?? ('scenario' in work ? work.plan : undefined);
    return { scenario, ...(plan && { plan }) };
  }
}
