/** `faultline explain`: shrinks a failing run, and asks what would have become of it otherwise. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { Catalog } from '../catalog.ts';
import type { LogLine } from '../core/cluster.ts';
import type { NodeEvent } from '../core/node-event.ts';
import type { Reproduction } from '../core/reproduction.ts';
import { nodeIds } from '../core/scenario.ts';
import type { SentMessage } from '../core/sent-message.ts';
import { quoted } from '../core/shell-word.ts';
import { EXIT } from '../core/verdict.ts';
import { explain as explanationOf } from '../rca/explain.ts';
import { storyOf } from '../rca/story.ts';
import type { Watched } from '../rca/watched.ts';
import { anomaliesLike } from '../run/trial.ts';
import { run } from '../run.ts';
import { guarded } from '../store/file-errors.ts';
import { FILES } from '../store/run-folder.ts';
import { readRun, type StoredRun } from '../store/stored-run.ts';
import { BlameLab } from './blame-lab.ts';
import { basisOf, suspectLines, suspectStories } from './blame-text.ts';
import type { Command, CommandOutcome } from './command.ts';
import { writeReport } from './draw-report.ts';
import { explainReal } from './explain-real.ts';
import { curveLines, explanationJson, findingsOf, storyLines } from './explain-text.ts';
import { effortText, sizeJson, summaryLine } from './shrink-text.ts';
import { type ShrinkRequest, withShrunk } from './shrunk.ts';
import { storedRun } from './stored.ts';
import { twinStoryOf } from './twin-text.ts';
import { labelled, shown } from './words.ts';

/** Of the time that is left when they begin; the other questions have the rest. */
const SHRINK_SHARE = 0.5;
const BLAME_SHARE = 0.4;

export const explain: Command = async (options, session) => {
  const stored = storedRun(options, 'explain');
  const explainStored = (run: StoredRun) => explainSimulated({ options, session, stored: run });
  if (stored.scenario.on === 'sim') return explainStored(stored);
  return explainReal({ options, session, stored, explain: explainStored });
};

async function explainSimulated(asked: ShrinkRequest): Promise<CommandOutcome> {
  const { terminal } = asked.session;
  const found = await withShrunk({ ...asked, share: SHRINK_SHARE }, async (shrunk, lab, { jobs, budget }) => {
    const { smallest: reproduction, pairs } = shrunk;
    const blameLab = new BlameLab(jobs);
    const blame = await blameLab.blame(shrunk, budget.part(BLAME_SHARE)).finally(() => blameLab.end());
    const heard = await watch(reproduction);
    lab.goOnUntil(budget.signal());
    const explanation = await explanationOf({ reproduction, pairs, trials: lab, heard, watch });
    return { shrunk, heard, explanation, blame };
  });
  const { shrunk, explanation, heard, blame } = found;
  const { smallest } = shrunk;
  const nodes = nodeIds(smallest.scenario.nodes);
  const cause = {
    summary: summaryLine(shrunk),
    findings: findingsOf(explanation),
    story: storyOf(heard, nodes, explanation.decisive),
    twin: twinStoryOf(explanation, nodes),
    suspects: suspectStories(blame),
    basis: basisOf(blame),
    ...explanationJson(explanation),
  };
  const dir = path.dirname(shrunk.file);
  const file = path.join(dir, FILES.explanation);
  guarded({ verb: 'write', path: file }, () => writeFileSync(file, `${JSON.stringify(cause, null, 2)}\n`));
  terminal.out(cause.summary);
  for (const line of storyLines(cause)) terminal.out(line);
  terminal.out();
  for (const line of cause.findings) terminal.out(line);
  terminal.out();
  for (const line of curveLines(explanation)) terminal.out(line);
  terminal.out();
  for (const line of suspectLines(cause.suspects, cause.basis)) terminal.out(line);
  terminal.out();
  // It tells the cause too now.
  const stored = readRun(dir);
  const report = await writeReport({ ...stored, result: stored.result! }, new Catalog());
  terminal.out(labelled('shrunk with', effortText(shrunk)));
  terminal.out(labelled('report', quoted(shown(report))));
  terminal.out(labelled('again', `npx faultline test ${quoted(shown(shrunk.file))}`));
  const failure = { failure: smallest.failure, report: path.resolve(report) };
  return { exitCode: EXIT.invalid, json: { ...cause, ...failure, ...sizeJson(shrunk) } };
}

/** Runs it once more, and listens. */
async function watch({ scenario, plan, failure }: Reproduction): Promise<Watched> {
  const messages: SentMessage[] = [];
  const lines: LogLine[] = [];
  const recorder = { dir: '', op() {}, log: (line: LogLine) => lines.push(line) };
  const onSend = (sent: SentMessage) => messages.push(sent);
  const events: NodeEvent[] = [];
  const onNodeEvent = (event: NodeEvent) => events.push(event);
  const { history, valid, faults, results } = await run({ scenario, plan, recorder, onSend, onNodeEvent });
  const witness = anomaliesLike(failure, results)[0]?.ops ?? [];
  return { messages, lines, events, history, faults, witness, valid };
}
