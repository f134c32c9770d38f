/**
 * `--rounds`: a YAML list, inline or in a file. Each round has the options of `faultline test` that concern
 * the faults and the rate.
 *
 *     - { nemesis: [partition, power], pace: adaptive, time-limit: 20 }
 *     - { nemesis: pause, nemesis-targets: leader, rate: 50, time-limit: 10 }
 */
import * as v from 'valibot';
import { readYaml } from '../../catalog/yaml-file.ts';
import { strictFields } from '../../core/schema.ts';
import { optionFields, optionsAt } from './config-file.ts';
import type { OptionSpecs, Options } from './option.ts';

const EXAMPLE = '"- { nemesis: kill, time-limit: 10 }"';
const ROUNDS = `a list of rounds, as in ${EXAMPLE}`;

export async function readRounds(given: string, specs: OptionSpecs): Promise<Options[]> {
  const source = /^\s*[[{]/.test(given) ? { file: '--rounds', inline: given } : { file: given };
  const yaml = await readYaml({ ...source, option: '--rounds', code: 'bad-option' });
  const round = strictFields(optionFields(specs), {
    expected: `a map, as in ${EXAMPLE}`,
    noun: 'option of a round',
    hint: `a round has ${Object.keys(specs).join(', ')}; several nemeses go in brackets`,
  });
  const rounds = yaml.parse(v.pipe(v.array(round, ROUNDS), v.minLength(1, ROUNDS)));
  return rounds.map((fields, index) => optionsAt(yaml, [index], fields));
}
