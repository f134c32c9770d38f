/** Describes the suspect functions of a target with the evidence against each, or why there are none. */
import { existsSync, readFileSync } from 'node:fs';
import { clipped } from '../../core/wording.ts';
import type { ConfirmedPatch } from '../../rca/blame/confirm.ts';
import type { PatchKind, ProbeSite } from '../../rca/blame/experiment.ts';
import type { Blame } from '../../rca/blame.ts';
import type { Cause, Suspect } from '../../views/report.ts';
import type { Cutoff } from '../../views/shrinking.ts';
import { displayPath, grouped, plural } from '../format.ts';
import { CUTOFF_TEXTS } from '../shrink.ts';

export const NO_SUSPECT = 'No suspect was identified.';

/** A longer function is usually a factory or a module's whole body, of which one callback matters. */
const LINES_MAX = 80;
/** A bundle may be a single line. */
const LINE_LENGTH_MAX = 200;
const RUN_NAMES: Readonly<Record<Blame['sample'], string>> = { seeds: 'new seed', variants: 'variant' };

const EFFECTS: Readonly<Record<PatchKind, string>> = {
  skipped: 'skipped',
  true: 'always true',
  false: 'always false',
  negated: 'negated',
  boundary: 'giving the other result for equal values',
  zero: 'always 0',
  half: 'halved',
  larger: 'larger',
  empty: 'always empty',
  null: 'always null',
  argument: 'replaced by the first argument',
  'true-time': 'unaffected by clock faults',
};

export function suspectsOf(blame: Blame): Suspect[] {
  return blame.suspects.map((patch) => {
    const { name, file } = patch.site.within;
    const { line } = blame.sample === 'seeds' ? patch.site.within : patch.site;
    return {
      name,
      place: `${displayPath(file)}:${line}`,
      evidence: evidenceOf(patch, blame),
      ...excerptOf(patch.site),
    };
  });
}

function evidenceOf({ site, kind, responses }: ConfirmedPatch, { seeds, sample }: Blame): string {
  const change = `With \`${asWritten(site.text, site.within.file)}\` in line ${site.line} ${EFFECTS[kind]}`;
  const rates = `0/${seeds.runs} ${RUN_NAMES[sample]}s fail instead of ${seeds.failing}/${seeds.runs}`;
  const counts = `${grouped(responses[0])} responses with the patch, and ${grouped(responses[1])} without it`;
  return `${change}, the shrunk run passes, and ${rates}. These runs get ${counts}.`;
}

/** The loader of simulated Node programs compiles each use of an import to `import_module.name`. */
function asWritten(code: string, file: string): string {
  const named = code.replace(/\bimport_(\w+?)\d*\.default\b/g, (_, module) => defaultImportOf(module, file));
  return named.replace(/\(0, import_\w+\.(\w+)\)|\bimport_\w+\./g, '$1').replaceAll('`', "'");
}

/** The file's name for the default export of the module that the compiler calls `module`. */
function defaultImportOf(module: string, file: string): string {
  const source = existsSync(file) ? readFileSync(file, 'utf8') : '';
  const imports = [
    ...source.matchAll(/^\s*import\s+([\w$]+)[^'"]*['"](?:[^'"]*\/)?([^'"/]+?)(?:\.\w+)?['"]/gm),
  ];
  return (
    imports.find(([, , name]) => name!.replace(/\W+/g, '_').replace(/\d+$/, '') === module)?.[1] ?? module
  );
}

/** What was tried, and why there is no suspect if there is none. */
export function basisOf({ reason, seeds, sample, patches }: Blame, cutoff: Cutoff): string {
  const none = 'No suspect was identified:';
  const tried = `${grouped(patches.tried)} of ${grouped(patches.possible)} single-site patches were tried`;
  switch (reason) {
    case null:
      return `${tried}. A patch shows where the failure can be prevented; it need not be the right fix.`;
    case 'no-time':
      return `${none} ${CUTOFF_TEXTS[cutoff]}.`;
    case 'not-instrumented':
      return `${none} the code of this target cannot be instrumented.`;
    case 'rare':
      return `${none} ${seeds.failing} of ${plural(seeds.runs, RUN_NAMES[sample])} failed, too few to tell a fix from chance.`;
    case 'no-fix':
      return `${none} ${tried}, and none was shown to fix ${RUN_NAMES[sample]}s without disabling something.`;
    case 'ambiguous':
      return `${none} patches in more than three ${sample === 'seeds' ? 'functions' : 'lines'} fix the failure.`;
  }
}

/** One sentence, or none without native nodes. */
export function nativeLimit(nodes: readonly string[]): string[] {
  if (nodes.length === 0) return [];
  const subject = `Native programs (${nodes.join(', ')})`;
  return [`${subject} cannot be instrumented, so they have no source lines or suspects.`];
}

export function suspectLines({ suspects = [], basis = '' }: Cause): string[] {
  if (suspects.length === 0) return [];
  const lines = suspects.flatMap(({ name, place, evidence }, i) => {
    return [`  ${i + 1}. ${place} ${name}`, `     ${evidence}`];
  });
  return ['Suspect functions:', ...lines, basis];
}

/** The function around the site, without its common indentation; no lines if the file is not available. */
function excerptOf({ line, within }: ProbeSite): Pick<Suspect, 'source' | 'firstLine'> {
  if (!existsSync(within.file)) return { source: [] };
  const lastLine = Math.min(
    Math.max(within.lastLine, line),
    Math.max(within.line + LINES_MAX - 1, line + LINES_MAX / 2),
  );
  const firstLine = Math.max(within.line, lastLine - LINES_MAX + 1);
  const lines = readFileSync(within.file, 'utf8')
    .split(/\r?\n/)
    .slice(firstLine - 1, lastLine);
  const indent = Math.min(...lines.map((each) => each.search(/\S/)).filter((column) => column >= 0));
  return { source: lines.map((each) => clipped(each.slice(indent), LINE_LENGTH_MAX)), firstLine };
}
