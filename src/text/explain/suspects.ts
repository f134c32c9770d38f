/** Describes the suspect functions of a target, with the evidence against each. */
import { existsSync, readFileSync } from 'node:fs';
import { type Lead, strengthOf } from '../../rca/blame/clues.ts';
import { isCured } from '../../rca/blame/comparison.ts';
import type { How } from '../../rca/blame/probe.ts';
import { type Blame, suspectsAmong } from '../../rca/blame.ts';
import type { Suspect } from '../../views/report.ts';
import { grouped, moment, plural, shown } from '../format.ts';

const SUSPECTS_MAX = 3;
const LINES_MAX = 12;
/** A predicate that separates failing from passing runs less well is not reported. */
const STRENGTH_MIN = 0.25;
/** Nor is a function that was constant over few calls, or a patch that disables little code. */
const OFTEN = 0.5;
const MUCH_LOST = 0.6;
const TRIED_MIN = 100;

const INSTEAD: Readonly<Record<How, string>> = {
  'left-out': 'skipped',
  true: 'always true',
  false: 'always false',
  zero: 'always 0',
  half: 'halved',
  more: 'larger',
  empty: 'always empty',
  null: 'always null',
  argument: 'replaced by the first argument',
  'true-time': 'unaffected by clock faults',
};

export function suspectsOf({ leads, marks }: Blame): Suspect[] {
  const suspects = suspectsAmong(leads, ({ way }) => way.site);
  return suspects.slice(0, SUSPECTS_MAX).map((lead) => {
    const { name, file, line } = lead.way.site.within;
    const evidence = [...seenOf(lead, marks), ...triedOf(lead)].join(' ');
    return { name, place: `${shown(file)}:${line}`, evidence, source: sourceAt(file, line) };
  });
}

/** How much evidence there is, and so how far the suspects can be trusted. */
export function basisOf({ leads, runs }: Blame): string {
  if (leads.length === 0) return 'No suspects: the time ran out first; increase --budget.';
  const { neighbours, others, cutShort } = runs;
  const short = cutShort === 0 ? '' : ` (${cutShort} of them incomplete)`;
  const tried = leads.filter((lead) => lead.tried !== undefined).length;
  const possible = leads.filter(({ patch }) => patch !== null).length;
  const few = tried < Math.min(possible, TRIED_MIN) ? ' That is too few to rely on; increase --budget.' : '';
  return (
    `Compared with ${plural(neighbours, 'similar run')} and ${plural(others, 'other run')}${short}; ` +
    `tried ${grouped(tried)} of ${grouped(possible)} possible patches.${few}`
  );
}

export function suspectLines(suspects: readonly Suspect[], basis: string): string[] {
  if (suspects.length === 0) return [basis];
  const lines = suspects.flatMap(({ name, place, evidence }, i) => {
    return [`  ${i + 1}. ${place} ${name}`, `     ${evidence}`];
  });
  return ['Suspect functions (not proof):', ...lines, basis];
}

function seenOf(lead: Lead, marks: Blame['marks']): string[] {
  const { way, predicate, seen } = lead;
  const { site, turns } = way;
  const { phase, failing, passing } = predicate;
  const code = site.kind === 'entry' ? 'It' : `Line ${site.line}, \`${site.text.replaceAll('`', "'")}\`,`;
  const did = site.kind === 'test' || site.kind === 'loop' ? `was ${way.isSo}` : 'ran';
  const where =
    strengthOf(predicate) < STRENGTH_MIN
      ? 'in failing and passing runs alike'
      : `${phaseText(phase, marks)}in ${failing.join(' of ')} failing runs and ${passing.join(' of ')} passing ones`;
  return [
    `${code} ${did} ${way.isOfClients ? 'in a client, ' : ''}${where}.`,
    ...surveyedOf(lead),
    ...(turns.witness > 0 ? ['It led to a response in the witness.'] : []),
    ...(seen.pivot >= 1 / 2 ? ['That was when the failure became likely.'] : []),
    ...(seen.unsynced > 0
      ? ['The node then sent a message while it had unsynced writes, which a crash lost.']
      : []),
  ];
}

function surveyedOf({ seen, tally }: Lead): string[] {
  const often = `${plural(tally.count, 'time')} in all runs`;
  const about = seen.deaf > 0 ? ', whatever its arguments' : '';
  if (seen.stuck >= OFTEN) return [`It was evaluated ${often}, and always had the same result${about}.`];
  return seen.idle >= OFTEN ? [`It was called ${often}, and never had an effect${about}.`] : [];
}

function phaseText(phase: number | null, marks: Blame['marks']): string {
  if (phase === null) return '';
  const side = (word: string, mark: Blame['marks'][number] | undefined) =>
    mark === undefined ? [] : [`${word} ${markText(mark)}`];
  return `${[...side('after', marks[phase - 1]), ...side('before', marks[phase])].join(' and ')} `;
}

/** A busy client starts its operation later than planned. */
function markText({ thread, f, timeNs }: Blame['marks'][number]): string {
  return thread < 0 ? `${f} (${moment(timeNs)})` : moment(timeNs);
}

function triedOf({ patch, tried, nearby = [], original }: Lead): string[] {
  if (patch === null) return [];
  if (tried === undefined) return ['No patch of it was tried.'];
  const change = `With that ${INSTEAD[patch.how]}${patch.on === undefined ? '' : ` on ${patch.on}`},`;
  if (!tried.patched.isSound) return [`${change} the run is still invalid.`];
  const others = `, and ${nearby.filter(isCured).length} of ${nearby.length} similar runs pass with their responses intact`;
  const lines = [
    `${change} the run passes${isCured(tried) ? '' : ' with fewer responses'}${nearby.length > 0 ? others : ''}.`,
  ];
  if (original === undefined) return lines;
  const { patched, plain } = original;
  const end = patched.isSound
    ? `passes too, with ${patched.answered} responses instead of ${plain.answered}`
    : 'is still invalid';
  const isIdle = patched.isSound && original.lost >= MUCH_LOST;
  const but = isIdle ? '; but much code no longer runs, so the patch may only disable a feature' : '';
  return [...lines, `The original run ${end}${but}.`];
}

/** The first lines of a function's source; none if the file is not available. */
function sourceAt(file: string, line: number): string[] {
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, 'utf8')
    .split('\n')
    .slice(line - 1);
  const indent = /^\s*/.exec(lines[0] ?? '')![0];
  const end = lines.findIndex((each, i) => i > 0 && each.startsWith(`${indent}}`));
  const own = lines.slice(0, Math.min(LINES_MAX, end === -1 ? 1 : end + 1));
  return own.map((each) => (each.startsWith(indent) ? each.slice(indent.length) : each));
}
