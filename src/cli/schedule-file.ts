/**
 * `--schedule FILE`: faults at fixed times, as a YAML (or JSON) list. This module checks the structure; the
 * names of faults and settings are checked later, against the nemeses.
 *
 *     - { at: 5, fault: partition, on: [n1, n2], for: 10 }
 *     - { at: 20, fault: kill, on: leader, for: 3 }
 *     - { at: 30, fault: bump-clock, on: n3, for: 10, offsetMs: 60000 }
 */
import * as v from 'valibot';
import type { FaultSchedule } from '../core/faults/fault-schedule.ts';
import { finiteNumber, type Path } from '../core/schema.ts';
import { readYaml } from './yaml-file.ts';

const EXAMPLE = '"- { at: 5, fault: kill, on: leader, for: 10 }"';
const SECONDS = 'a number of seconds';
const FAULTS = `a list of faults, as in ${EXAMPLE}`;

const FAULT = v.objectWithRest(
  {
    at: v.pipe(finiteNumber(SECONDS), v.minValue(0, SECONDS)),
    for: v.pipe(finiteNumber(`${SECONDS} above 0`), v.gtValue(0, `${SECONDS} above 0`)),
    fault: v.string('the name of a fault'),
    on: v.optional(v.union([v.string(), v.array(v.string())], 'a node, a node selector, or a list of them')),
  },
  finiteNumber(),
  `a map, as in ${EXAMPLE}`,
);
const SCHEDULE = v.pipe(v.array(FAULT, FAULTS), v.minLength(1, FAULTS));

export async function readSchedule(file: string): Promise<FaultSchedule> {
  const yaml = await readYaml({ file, option: '--schedule', code: 'bad-schedule' });
  const faults = yaml.parse(SCHEDULE, { nameOf, example: EXAMPLE });
  return {
    file,
    faults: faults.map(({ at, for: forS, fault, on = [], ...settings }, i) => ({
      atS: at,
      forS,
      fault,
      on: [on].flat(),
      settings,
      line: yaml.lineOf([i]),
    })),
  };
}

function nameOf([index, field]: Path): string {
  if (field !== undefined) return `"${field}"`;
  return index === undefined ? 'the file' : 'a fault';
}
