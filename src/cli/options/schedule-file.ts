/**
 * `--schedule FILE`: faults at fixed times, as a YAML (or JSON) list. This module checks the structure; the
 * names of faults and settings are checked later, against the nemeses.
 *
 *     - { at: 5, fault: partition, on: [n1, n2], for: 10 }
 *     - { at: 20, fault: kill, on: leader, for: 3 }
 *     - { at: 30, fault: packet, from: api, to: db, port: 5432, delay: 2s, for: 10 }
 *     - { at: 45, fault: pause, on: db, for: 1, repeat: 20, every: 3 }
 */
import * as v from 'valibot';
import { readYaml } from '../../catalog/yaml-file.ts';
import { BadInputError } from '../../core/errors.ts';
import {
  entryLocation,
  type FaultSchedule,
  isInlineSchedule,
  type Repetition,
  repeatedEntries,
  type ScheduledFault,
} from '../../core/faults/fault-schedule.ts';
import { duration, findProblem, finiteNumber, inRange, type Path, secondsOf } from '../../core/schema.ts';
import { NODE_SEPARATOR } from '../../run/resolve/fault-parameters.ts';

const EXAMPLE = '"- { at: 5, fault: kill, on: leader, for: 10 }"';
const FAULTS = `a list of faults, as in ${EXAMPLE}`;

const FAULT = v.objectWithRest(
  {
    at: duration('at least 0'),
    for: duration('above 0'),
    fault: v.string('the name of a fault'),
    on: v.optional(v.union([v.string(), v.array(v.string())], 'a node, a node selector, or a list of them')),
  },
  v.union(
    [finiteNumber(), v.string(), v.array(v.string())],
    'a number, a text such as 2s, or a list of nodes',
  ),
  `a map, as in ${EXAMPLE}`,
);
const SCHEDULE = v.pipe(v.array(FAULT, FAULTS), v.minLength(1, FAULTS));
const REPETITION = v.object({
  repeat: inRange({ min: 1, max: 1000, isInteger: true }),
  every: duration('above 0'),
});

export async function readSchedule(file: string): Promise<FaultSchedule> {
  const source = isInlineSchedule(file) ? { file: '--schedule', inline: file } : { file };
  const yaml = await readYaml({ ...source, option: '--schedule', code: 'bad-schedule' });
  const faults = yaml.parse(SCHEDULE, { nameOf, example: EXAMPLE });
  const entries = faults.flatMap(({ at, for: length, fault, on = [], ...fields }, i) => {
    const { repeat, every, ...others } = fields;
    // One of the two names alone may be a parameter of a user's nemesis.
    const repeats = repeat !== undefined && every !== undefined;
    const entry = {
      atS: secondsOf(at),
      forS: secondsOf(length),
      fault,
      on: [on].flat(),
      ...byType(repeats ? others : fields),
      line: yaml.lineOf([i]),
    };
    return repeats ? repeatedEntries(entry, parseRepetition({ repeat, every }, entry, file)) : [entry];
  });
  return { file, faults: entries };
}

function parseRepetition(fields: object, entry: ScheduledFault, file: string): Repetition {
  const malformed = (problem: string): BadInputError =>
    new BadInputError('bad-schedule', `${entryLocation({ file, faults: [] }, entry)}: ${problem}`);
  const problem = findProblem(REPETITION, fields, ([field]) => `"${field}"`);
  if (problem !== undefined) throw malformed(problem.message);
  const { repeat, every } = v.parse(REPETITION, fields);
  if (secondsOf(every) < entry.forS)
    throw malformed('"every" must be at least "for", or the fault would overlap its own repetition');
  return { repeat, everyS: secondsOf(every) };
}

function byType(
  parameters: Readonly<Record<string, number | string | readonly string[]>>,
): Pick<ScheduledFault, 'settings' | 'texts'> {
  const settings: Record<string, number> = {};
  const texts: Record<string, string> = {};
  for (const [name, value] of Object.entries(parameters)) {
    if (typeof value === 'number') settings[name] = value;
    else texts[name] = [value].flat().join(NODE_SEPARATOR);
  }
  return Object.keys(texts).length === 0 ? { settings } : { settings, texts };
}

function nameOf([index, field]: Path): string {
  if (field !== undefined) return `"${field}"`;
  return index === undefined ? 'the file' : 'a fault';
}
