/**
 * The HTML report: one self-contained page that needs no network. It leads with the verdict and with
 * what clients saw. Its size is bounded, however long the run.
 */
import {
  failoverText,
  inReadingOrder,
  type ReportInput,
  type ReportPlugin,
  type RunResult,
  testedName,
} from '../../src/index.ts';
import { chartFiles } from './chart-files.ts';
import type { ChartTime } from './charts/frame.ts';
import { latencyPanels } from './charts/latency.ts';
import { openPad } from './charts/pad.ts';
import { plotsOf } from './charts/plot.ts';
import { rateChart, stepText } from './charts/rate.ts';
import { downsample } from './downsample.ts';
import { loadViews } from './explained.ts';
import { countText, plural } from './format.ts';
import { pageOf } from './page.ts';
import { assertionsOf } from './views/assertions.ts';
import { bandsOf, coloursOf, endOf } from './views/bands.ts';
import { causeOf } from './views/cause.ts';
import { checksOf } from './views/checks.ts';
import { withDatedFaults } from './views/dated-faults.ts';
import { provenanceFacts, scenarioFacts, sourceFacts } from './views/facts.ts';
import { failoverTableOf, faultTableOf } from './views/fault-table.ts';
import { heroOf } from './views/hero.ts';
import { lamportView } from './views/lamport.ts';
import { latenciesOf } from './views/latency.ts';
import { explainedWitness, leadOf, spansOfRun } from './views/lead.ts';
import { nodeLogsOf } from './views/node-logs.ts';
import { type Rates, ratesOf } from './views/rate.ts';
import { stripView } from './views/strip.ts';
import { lastOpMs, type Timeline, timelineOf } from './views/timeline.ts';
import type { Witness } from './views/witness.ts';

const NODE_SPANS_MAX = 3000;

const html: ReportPlugin = {
  name: 'html',
  summary: 'one self-contained page: verdict, witness, timeline, latencies, faults, logs',
  fileName: 'report.html',
  render,
  headline,
  charts: chartFiles,
};

export default html;

// For the pages of `serve`, which share this style.
export { composed } from './compose.ts';
export {
  capitalised,
  clip,
  commandPieces,
  countText,
  durationText,
  longDurationText,
  plainText,
  plural,
} from './format.ts';
export { scenarioFacts } from './views/facts.ts';
export { type VerdictLabel, verdictLabel } from './views/hero.ts';

async function render(given: ReportInput): Promise<string> {
  const input = withDatedFaults(given);
  const { result, history, logs } = input;
  const endMs = endOf(result, lastOpMs(history));
  const bands = bandsOf(result, endMs);
  const explain = await loadViews();
  const checks = checksOf({ result, history, logs, explain });
  const witnesses = ranked(result, checks);
  const witness = witnesses[0] ?? null;
  const rates = ratesOf(history, endMs);
  const run = { ...result, history, logs, leaderships: result.evidence?.leaderships };
  const nodeSpans = [...downsample(spansOfRun(run, endMs), NODE_SPANS_MAX)];
  const lead = leadOf(input, { witness, nodeSpans }, explain);
  const timeline = timelineOf({ result, history, logs, nodeSpans, bands, rates, witnesses, endMs });
  const view = {
    title: titleOf(input),
    hero: heroOf(input, lead),
    witness: lead.witness,
    nodeStates: lead.nodeStates,
    // A failure is explained on the first screen; everything else is a click away.
    opensSections: result.valid !== false || witness === null,
    hints: hintsOf(result),
    strip: stripView({ bands, nodeSpans, rates, witnesses, results: result.results, endMs }),
    timeline: timelineNotes(timeline),
    nemeses: [...coloursOf(result)].map(([name, colour]) => ({ name, colour })),
    charts: await chartsOf(input, rates, { endMs, bands }),
    plots: await plotsOf(result.results, { endMs, bands }),
    cause: input.cause === undefined ? null : causeOf(input.cause),
    messages: input.messages === undefined ? null : lamportView(input.messages),
    faults: faultTableOf(result, history),
    failovers: failoverTableOf(result),
    checks,
    assertions: assertionsOf(result),
    factsTitle: input.source === undefined ? 'Scenario' : 'History',
    facts: input.source === undefined ? scenarioFacts(result.scenario) : sourceFacts(input.source),
    resourcesYaml: input.resourcesYaml ?? null,
    provenance: provenanceFacts(result),
    logs: nodeLogsOf(logs, witness),
    suite: input.suite ? { ...input.suite, date: input.suite.startedAt.slice(0, 10) } : null,
  };
  return pageOf(view, timeline);
}

async function headline(input: ReportInput): Promise<string | null> {
  const explain = await loadViews();
  const [witness = null] = ranked(input.result, checksOf({ ...input, explain }));
  return (explainedWitness(input, explain) ?? witness)?.headline ?? null;
}

/** The page leads with the first of these witnesses, which proves the verdict. */
function ranked({ valid }: RunResult, checks: ReturnType<typeof checksOf>): Witness[] {
  if (valid === true) return [];
  const witnessesOf = (isProof: boolean) =>
    checks
      .filter(({ verdict }) => (verdict.name === 'invalid') === isProof)
      .flatMap(({ anomalies }) => anomalies);
  return [...inReadingOrder(witnessesOf(true)), ...witnessesOf(false)];
}

/** What the headings of collapsed sections say about their content. */
function hintsOf({ faults, results, failoverSummary }: RunResult) {
  const invalid = results.filter(({ valid }) => valid === false).length;
  const assertions = results.flatMap((check) => check.assertions ?? []);
  return {
    faults: `${countText(faults.length)} injected${failoverSummary ? `; ${failoverText(failoverSummary)}` : ''}`,
    checks: `${invalid} of ${results.length} invalid`,
    assertions: `${assertions.filter(({ status }) => status === 'failed').length} of ${assertions.length} failed`,
  };
}

async function chartsOf({ history }: ReportInput, rates: Rates, chart: ChartTime) {
  const latencies = latenciesOf(history, chart.endMs);
  if (latencies.panels.length === 0) return null;
  const pad = await openPad();
  return {
    latency: latencyPanels(pad, latencies, chart),
    pending: latencies.pendingCount === 0 ? null : plural(latencies.pendingCount, 'operation'),
    rate: rateChart(pad, rates, chart),
    step: stepText(rates),
  };
}

function timelineNotes(timeline: Timeline) {
  const { shown, total } = timeline;
  const sampled = shown < total ? { shown: countText(shown), total: countText(total) } : null;
  return {
    empty: total === 0,
    sampled,
    hasWitness: timeline.anomalies.length > 0,
    rounds: timeline.rounds.map(({ title }, i) => ({ title, isFailing: i === timeline.failingRound })),
    hasSeveral: timeline.anomalies.length > 1,
    fs: [...new Set(timeline.ops.f)].map((code) => timeline.texts[code]!),
    nodes: timeline.nodes,
    row: timeline.laneNoun === 'thread' ? 'client thread' : 'process',
  };
}

function titleOf({ result, source }: ReportInput): string {
  const word = result.valid === true ? 'valid' : result.valid === false ? 'INVALID' : 'unknown';
  if (source !== undefined) return `${word}: ${source.file}`;
  return `${word}: ${testedName(result.scenario)}, seed ${result.scenario.seed}`;
}
