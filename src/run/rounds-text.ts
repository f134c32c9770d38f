/** Writes rounds as the YAML list that `--rounds` reads. */
import { isInlineSchedule } from '../core/faults/fault-schedule.ts';
import type { ScenarioRound } from '../core/scenario-rounds.ts';
import { optionsInUse } from './resolve/fault-parameters.ts';

export function roundsText(rounds: readonly ScenarioRound[]): string {
  return `[${rounds.map(roundText).join(', ')}]`;
}

function roundText(round: ScenarioRound): string {
  const { recipe, nemeses, nemesisTargets, schedule, triggers = [], pace } = round;
  const options = Object.entries(optionsInUse(round)).map((pair) => pair.join('='));
  const fields = {
    recipe: recipe && scalar(recipe),
    nemesis: schedule === undefined && list(nemeses),
    'nemesis-targets': list(nemesisTargets),
    'nemesis-option': list(options),
    'nemesis-interval': round.nemesisIntervalS,
    pace,
    trigger: list(triggers),
    schedule: schedule && (isInlineSchedule(schedule.file) ? schedule.file : scalar(schedule.file)),
    rate: round.rate,
    'time-limit': round.timeLimitS,
  };
  const present = Object.entries(fields).filter(([, value]) => value);
  return `{${present.map(([name, value]) => `${name}: ${value}`).join(', ')}}`;
}

function list(items: readonly string[]): string | undefined {
  if (items.length === 0) return undefined;
  return items.length === 1 ? scalar(items[0]!) : `[${items.map(scalar).join(', ')}]`;
}

function scalar(text: string): string {
  return /^[a-z][\w.=-]*$/.test(text) && !['true', 'false', 'null'].includes(text)
    ? text
    : JSON.stringify(text);
}
