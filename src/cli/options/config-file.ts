/** Options from a YAML file, under their long names: `nemesis: [partition, kill]`. */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import * as v from 'valibot';
import { currentPath } from '../../catalog/moved-paths.ts';
import { readYaml, type YamlFile } from '../../catalog/yaml-file.ts';
import { flag, type Path, strictFields } from '../../core/schema.ts';
import { type CommandSpec, optionsOf } from '../command.ts';
import { type GivenValue, type OptionSpec, type OptionSpecs, Options } from './option.ts';

const COMMAND_LINE_ONLY = new Set(['config', 'json', 'debug']);

/** Adds the options of the file that `--config` names. The command line takes precedence. */
export async function withConfig(options: Options, spec: CommandSpec): Promise<Options> {
  const file = options.text('config');
  return file === undefined ? options : options.over(await readConfig(file, spec));
}

async function readConfig(file: string, spec: CommandSpec): Promise<Options> {
  const yaml = await readYaml({ file, option: '--config', code: 'bad-config' });
  if (yaml.value === null) return new Options([]);
  const positionals = Object.keys(spec.positionals).map(
    (name) => [name, { doc: '', takes: 'TEXT' }] as const,
  );
  const specs = [...positionals, ...Object.entries(optionsOf(spec))];
  const schema = strictFields(
    optionFields(Object.fromEntries(specs.filter(([name]) => !COMMAND_LINE_ONLY.has(name)))),
    {
      expected: 'a map of options, as in "nodes: 5"',
      noun: 'option',
      hint: `"faultline ${spec.name} --help-all" lists the options`,
    },
  );
  const fields: Record<string, unknown> = { ...yaml.parse(schema) };
  if (typeof fields.schedule === 'string') fields.schedule = locate(fields.schedule, file);
  return optionsAt(yaml, [], fields);
}

/**
 * A relative path is looked up in the working directory, and then in the directory of the option file and its
 * ancestors. So a file whose paths start at its project's root also works from elsewhere.
 */
function locate(path: string, optionFile: string): string {
  if (isAbsolute(path) || existsSync(currentPath(path))) return path;
  for (let dir = dirname(resolve(optionFile)); ; dir = dirname(dir)) {
    if (existsSync(currentPath(join(dir, path)))) return join(dir, path);
    if (dir === dirname(dir)) return path;
  }
}

/** The schema of each option as a field of a YAML file. */
export function optionFields(specs: OptionSpecs): v.ObjectEntries {
  return Object.fromEntries(
    Object.entries(specs).map(([name, spec]) => [
      name,
      v.optional(v.pipe(optionSchema(spec), v.description(spec.doc))),
    ]),
  );
}

function optionSchema({ takes, list, takesMaps }: OptionSpec): v.GenericSchema {
  if (takes === undefined) return flag;
  const scalar = v.union([v.string(), v.number()], 'a string or a number');
  if (takesMaps === true)
    return v.union([scalar, v.array(v.record(v.string(), v.unknown()))], 'a file or a list of maps');
  if (list !== true) return scalar;
  const scalars = v.pipe(v.array(scalar), v.minLength(1, 'a non-empty list (omit it, or write none)'));
  if (takes !== 'NAME=VALUE') return v.union([scalar, scalars], 'a name or a list of names');
  const map = v.record(v.string(), v.union([v.string(), v.number(), v.boolean()], 'a single value'));
  return v.union([scalar, scalars, map], 'NAME=VALUE, a list of them, or a map');
}

/** Validated fields of the map at `path`, as if they had been typed on the command line. */
export function optionsAt(
  yaml: YamlFile,
  path: Path,
  fields: Readonly<Record<string, unknown>>,
  { namesLine = true } = {},
): Options {
  return new Options(
    Object.entries(fields).map(([name, value]): [string, GivenValue] => {
      const at = [...path, name];
      return [
        name,
        {
          text: optionText(yaml, at, value),
          where: namesLine ? `${yaml.file}, line ${yaml.lineOf(at)}: ${name}` : name,
        },
      ];
    }),
  );
}

function optionText(yaml: YamlFile, path: Path, value: unknown): string | true {
  if (value === true) return true;
  if (Array.isArray(value))
    return value.every((each) => typeof each === 'object') ? JSON.stringify(value) : value.join(',');
  if (typeof value !== 'object' || value === null) return String(value);
  // The value may be a string setting, for which 1.10 is not 1.1.
  return Object.entries(value)
    .map(
      ([name, each]) =>
        `${name}=${typeof each === 'number' ? (yaml.typedText([...path, name]) ?? each) : each}`,
    )
    .join(',');
}
