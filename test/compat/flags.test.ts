/** The parser accepts every command, argument and flag of the release, with the same meaning. */
import { createRequire } from 'node:module';
import { expect, it } from 'vitest';
import type * as Parser from '../../src/cli/parse.ts';
import { baseline, COMMITS, firstOccurrence } from './baseline.ts';

const { parse }: typeof Parser = createRequire(import.meta.url)('../../dist/src/cli/parse.js');
const isFirst = firstOccurrence();
const commands = COMMITS.flatMap((commit) =>
  Object.entries(baseline<Record<string, { arguments: string[]; flags: string[] }>>(commit, 'flags.json'))
    .filter(isFirst)
    .map((entry) => [commit, ...entry] as const),
);

/** `-w --workload VALUE`, `--nemesis LIST` or `--verify`. */
const FLAG = /^(?:(-\w) )?--(\S+)(?: (VALUE|LIST))?$/;
/** A command rejects both names of one option together, so each pass omits one of them. */
const SYNONYMS = [
  ['--nemesis LIST', '--nemeses LIST'],
  ['--quiet VALUE', '--fault-free-period VALUE'],
];

it.each(commands)('%s: faultline %s', async (_, command, { arguments: positionals, flags }) => {
  const synonyms = SYNONYMS.filter((pair) => pair.every((flag) => flags.includes(flag)));
  for (const useShort of [false, true]) {
    const omitted = synonyms.map((pair) => pair[Number(useShort)]);
    const argv = [command];
    const expected: Record<string, string | boolean> = Object.fromEntries(
      positionals.map((name) => [name, 'x']),
    );
    for (const flag of flags.filter((each) => !omitted.includes(each))) {
      const [, short, name, takes] = FLAG.exec(flag)!;
      const token = useShort && short !== undefined ? short : `--${name}`;
      argv.push(...(takes === undefined ? [token] : [token, 'a', token, 'b']));
      expected[name!] = takes === undefined ? true : takes === 'LIST' ? 'a,b' : 'b';
    }
    const { options } = await parse([...argv, ...positionals.map(() => 'x')]);
    const actual = Object.entries(expected).map(([name, value]) => [
      name,
      value === true ? options.flag(name) : options.text(name),
    ]);
    expect(Object.fromEntries(actual)).toEqual(expected);
  }
});
