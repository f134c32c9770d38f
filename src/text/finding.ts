/** An exported finding as Markdown for an issue, and as lines for the console. */
import { withKnownCauseFirst } from '../views/best-cause.ts';
import {
  type FileEdit,
  type Finding,
  isLibrary,
  type OmissionReason,
  type Version,
} from '../views/finding.ts';
import { otherCauseSentences, timelineLines } from './explain/console.ts';
import { findingTitle } from './finding-title.ts';
import { grouped, labelled, plural } from './format.ts';
import { fenced, inert } from './results/markdown-text.ts';

/** An issue has a size limit. */
const LISTED_MAX = 100;
/** A longer table of libraries is folded. */
const UNFOLDED_MAX = 8;

const EDITS: Readonly<Record<FileEdit, string>> = {
  credentials: 'credentials replaced',
  paths: 'absolute paths replaced',
  sources: 'without faultline and registry addresses',
};
const REASONS: Readonly<Record<OmissionReason, string>> = {
  environment: 'an environment file, which may have credentials',
  key: 'a key or other credentials',
  data: 'binary or large data',
  ignored: 'ignored by git',
  outside: 'outside the project',
  link: 'a link to a directory or out of the project',
  results: "faultline's own output",
};

/** A queue or a broker has acknowledgments of its own. */
const ACKNOWLEDGMENT = 'Here, "acknowledged" means that the client of the test got a success response.';

const SIMULATOR =
  'The simulator runs the code under test on a simulated network, disk and clock, so all times are simulated.';
const TERMS =
  'A node is a machine of the tested system, "process N" is a client of the test, and an operation is a ' +
  'request of such a client. FAULT marks what faultline injected, and ⇒ precedes a reply.';
const SHRINKING = 'faultline shrinks a failing run by removing faults and operations while it still fails.';

/** Only the reporter knows these. The prompts are visible, so that they are not overlooked. */
const REPORTER_SECTIONS: readonly string[] = [
  '## Expected behaviour',
  "_Reporter: quote the promise that this failure breaks, with a link to the project's documentation._",
  '## Control',
  '_Reporter: give a similar test that passes, such as the same load with another setting or fault. ' +
    'Say whether you have confirmed the failure without faultline._',
];

export function findingMarkdown(finding: Finding): string {
  const { failure, versions, variables } = finding;
  const cause = withKnownCauseFirst(finding.cause);
  const { anomaly, conclusion = [], originalConclusion, advice = [] } = cause;
  const programs = versions.filter(({ source }) => source === 'program').map(({ name }) => name);
  const where =
    finding.reproduces === null
      ? `on the deployment "${inert(finding.on)}"`
      : 'in its deterministic simulator';
  const parts = [
    `# ${inert(findingTitle(finding))}`,
    `faultline, a fault injection tool, found this failure ${where}. ` +
      `It reports the anomaly "${inert(failure.type)}".`,
    anomaly !== undefined && `> ${sentence(anomaly)}`,
    finding.severity === 'loss' && ACKNOWLEDGMENT,
    finding.reproduces !== null && SIMULATOR,
    ...REPORTER_SECTIONS,
    '## Conclusion',
    ...[...conclusion, ...otherCauseSentences(originalConclusion), ...advice].map(sentence),
    '## Steps',
    finding.isShrunk ? `${TERMS} ${SHRINKING}` : TERMS,
    sentence(cause.summary),
    fenced(timelineLines(cause, 'the end of "Reproduce" below').join('\n'), 'text'),
    bullets(cause.findings),
    '## Versions',
    ...versionTables(finding),
    '## Reproduce',
    "_Reporter: attach faultline's tarball, or say where to get it._",
    'faultline needs Node.js, and is not in the npm registry. ' +
      'Put its tarball into the directory of the attached files, and run these commands there.',
    programs.length > 0 && `These programs must be installed: ${inert(programs.join(', '))}.`,
    variables.length > 0 && `These environment variables need values: ${inert(variables.join(', '))}.`,
    finding.needsMachines && 'Add the options for your own hosts or cluster to the last command.',
    fenced([...finding.install, finding.reproduce].join('\n')),
    `If the failure occurs, the last command prints INVALID and "${inert(failure.type)}", and exits with 1. ` +
      `${checkSentence(finding)} ` +
      'Afterwards, `npx --no-install faultline explain latest` writes an HTML report with the folded steps.',
    '## Files',
    bullets(copiedLines(finding)),
    finding.omitted.length > 0 && `Left out:\n\n${bullets(omittedLines(finding))}`,
  ];
  return `${parts.filter(Boolean).join('\n\n')}\n`;
}

export function exportedLines(finding: Finding): string[] {
  return [
    ...limited(copiedLines(finding)).map((line) => labelled('exported', line)),
    ...limited(omittedLines(finding)).map((line) => labelled('left out', line)),
    labelled('check', checkSentence(finding)),
  ];
}

/** A conclusion has statements in backticks, which stay code. */
function sentence(text: string): string {
  return inert(text).replace(/\\`(.+?)\\`/g, '<code>$1</code>');
}

function checkSentence({ reproduces, isShrunk }: Finding): string {
  if (reproduces === true) return 'A copy of these files reproduced the failure on the same machine.';
  if (reproduces === false) return 'A copy of these files did NOT reproduce the failure on the same machine.';
  const real = 'These files were not tested. A real run is not deterministic, and may need several attempts.';
  return isShrunk ? real : `${real} The run is not shrunk.`;
}

function copiedLines({ copied }: Finding): string[] {
  return copied.map(({ path, edits }) =>
    edits.length === 0 ? path : `${path}: ${edits.map((edit) => EDITS[edit]).join('; ')}`,
  );
}

function omittedLines({ omitted }: Finding): string[] {
  return omitted.map(({ path, reason }) => `${path}: ${REASONS[reason]}`);
}

function limited(lines: readonly string[]): readonly string[] {
  const more = lines.length - LISTED_MAX;
  return more > 0 ? [...lines.slice(0, LISTED_MAX), `and ${grouped(more)} more`] : lines;
}

function bullets(lines: readonly string[]): string {
  return limited(lines)
    .map((line) => `- ${inert(line)}`)
    .join('\n');
}

function versionTables({ versions, keyPackages }: Finding): string[] {
  const isKey = ({ name }: Version): boolean => keyPackages.some((each) => each.name === name);
  const shown = [...keyPackages, ...versions.filter((each) => !isLibrary(each))];
  const others = versions.filter((each) => isLibrary(each) && !isKey(each));
  if (keyPackages.length + others.length <= UNFOLDED_MAX || others.length === 0)
    return [versionTable([...shown, ...others])];
  return [
    versionTable(shown),
    `<details><summary>${plural(others.length, 'more package')} that the nodes or faultline's own test clients loaded</summary>`,
    versionTable(others),
    '</details>',
  ];
}

function versionTable(versions: readonly Version[]): string {
  const rows = versions.map(
    ({ name, version, source }) => `| ${inert(name)} | ${inert(version)} | ${source} |`,
  );
  return ['| Name | Version | Kind |', '| --- | --- | --- |', ...rows].join('\n');
}
