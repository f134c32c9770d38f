/**
 * The `PATH` with which a simulated command finds the same programs as on `local`. The length of a variable
 * can change a run, so a directory of the user's `PATH` is included only if it provides a program that the
 * command or one of its scripts names. A run then replays in another shell, such as that of `npx`.
 */
import path from 'node:path';
import { findInPath } from '../host-programs.ts';
import { manifestFields } from '../package-manifest.ts';
import type { CommandContext } from '../program-runtime.ts';
import { scriptText } from './program-file.ts';

const WORD = /[\w@./+-]+/g;
/** Every start of a node in every seed asks again. */
const results = new Map<string, string>();

type Surroundings = Pick<CommandContext, 'files' | 'projects'>;

export function searchPath(words: readonly string[], around: Surroundings, standardPath: string): string {
  const { PATH = '' } = process.env;
  const key = JSON.stringify([words, around.files, around.projects, standardPath, PATH]);
  if (!results.has(key)) {
    const standard = standardPath.split(':');
    const needed = programsNamed(words, around).map((file) => path.dirname(file));
    const own = PATH.split(path.delimiter).map((each) => path.resolve(each));
    const kept = own.filter((each) => needed.includes(each) || standard.includes(each));
    const isStandard = needed.every((each) => standard.includes(each));
    results.set(key, isStandard ? standardPath : [...new Set([...kept, ...standard])].join(':'));
  }
  return results.get(key)!;
}

/** The programs in the user's `PATH` that the words name, directly or through scripts. */
function programsNamed(words: readonly string[], { files = {}, projects = [] }: Surroundings): string[] {
  const given = new Map(Object.entries(files).map(([name, text]) => [path.basename(name), text]));
  const packageScripts = new Map(
    projects.flatMap((each) => Object.entries(manifestFields(path.join(each, 'package.json')).scripts ?? {})),
  );
  const names = new Set([...words, ...(words.join(' ').match(WORD) ?? [])]);
  const programs: string[] = [];
  for (const name of names) {
    const program = name.includes('/') ? undefined : findInPath(name);
    if (program !== undefined) programs.push(program);
    const scripts = [name, ...projects.map((each) => path.join(each, name))].map(scriptText);
    // An installed program needs its interpreter. The rest of its text would name most of the machine.
    const shebang = /^#!.*/.exec(scriptText(program))?.[0];
    const texts = [...scripts, shebang, given.get(path.basename(name)), packageScripts.get(name)];
    for (const word of texts.join(' ').match(WORD) ?? []) names.add(word);
  }
  return programs;
}
