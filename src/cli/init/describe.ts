/** Drafts a description from a user's Compose files, an OpenAPI document, or both. */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { readYaml } from '../../catalog/yaml-file.ts';
import { COMPOSE_FILE_SEPARATOR } from '../../core/compose-files.ts';
import { BadInputError } from '../../core/errors.ts';
import { apiServiceOf, servicesOf, storeGuesses } from './compose-guesses.ts';
import { clientsLines, commentLines, field, type Guess, indented, linesOf, todo } from './draft.ts';
import { blankGuesses, guessesFor, healthCheckOf } from './http-guesses.ts';
import { Api, type Data, objectOf } from './openapi.ts';

const REFERENCE = 'node_modules/faultline/docs/reference/client-descriptions.md';
const DEFAULT_COMPOSE_FILE = /^(docker-)?compose\.ya?ml$/;

export interface Draft {
  readonly file: string;
  readonly text: string;
  /** The arguments of `faultline test` that name the target. */
  readonly target: string;
  /** What was guessed, in a sentence. */
  readonly summary: string;
}

interface Source {
  readonly file: string;
  readonly data: Data;
}

/** Throws `BadInputError`. It writes nothing. */
export async function draftFrom(files: readonly string[]): Promise<Draft> {
  const sources = await Promise.all([...files, ...overrideOf(files)].map(read));
  const apis = sources.filter(({ data }) => 'openapi' in data || 'swagger' in data);
  const projects = sources.filter((each) => !apis.includes(each));
  const other = projects.find(({ data }) => !('services' in data || 'include' in data));
  if (other !== undefined)
    throw rejection(
      `${other.file} is neither a Compose file, with "services", nor an OpenAPI document of version 2 or 3`,
    );
  if (apis.length > 1) throw rejection('give at most one OpenAPI document');
  const json = projects.find(({ file }) => /\.json$/i.test(file));
  if (json !== undefined)
    throw rejection(`a Compose file must be named *.yaml or *.yml, and ${json.file} is not`);
  const api = apis[0] && new Api(apis[0].data);
  return projects.length > 0 ? forCompose(projects, api) : forApi(apis[0]!.file, api!);
}

function rejection(message: string): BadInputError {
  return new BadInputError('bad-argument', message);
}

/** Compose reads this file too, unless files are named. */
function overrideOf(files: readonly string[]): string[] {
  const main = files.find((file) => DEFAULT_COMPOSE_FILE.test(path.basename(file)));
  const names = ['yaml', 'yml'].flatMap(
    (extension) => main?.replace(/ya?ml$/, `override.${extension}`) ?? [],
  );
  const given = files.map((file) => path.resolve(file));
  return names.filter((name) => existsSync(name) && !given.includes(path.resolve(name))).slice(0, 1);
}

/** A generated document can exceed the limit for YAML. For bad JSON, the YAML reader names the line. */
async function read(file: string): Promise<Source> {
  try {
    return { file, data: objectOf(JSON.parse(new TextDecoder().decode(readFileSync(file)))) };
  } catch {
    return { file, data: objectOf((await readYaml({ file, option: 'init', code: 'bad-argument' })).value) };
  }
}

function httpGuesses(api: Api | undefined): Guess[] {
  const guesses = api === undefined ? [] : guessesFor(api);
  return guesses.length > 0 ? guesses : blankGuesses();
}

function draftName(file: string): string {
  return `${path.parse(file).name}.faultline.yaml`;
}

function textOf(origin: string, lines: readonly string[]): string {
  const head = [
    `Guessed from ${origin}. Check each line, and replace any TODO in angle brackets.`,
    `Every field is described in ${REFERENCE}.`,
  ];
  return `${[...head.flatMap(commentLines), '', ...lines].join('\n')}\n`;
}

function forCompose(projects: readonly Source[], api: Api | undefined): Draft {
  const services = servicesOf(projects.map(({ data }) => data));
  const [service, stores] = [apiServiceOf(services), storeGuesses(services)];
  const isHttp = service !== undefined || api !== undefined || stores.length === 0;
  const port = field(
    'port',
    service?.ports[0] ?? api?.port ?? todo('port'),
    'The port inside the container.',
  );
  const http = isHttp ? httpGuesses(api).map((each) => ({ ...each, fields: [port, ...each.fields] })) : [];
  const guesses = [...http, ...stores];
  const name = isHttp ? (service?.name ?? todo('service')) : stores[0]!.service;
  const choices = `The service that clients talk to: ${services.map((each) => each.name).join(', ') || 'any one'}.`;
  const body = [...linesOf(field('clientService', name, choices)), ...clientsLines(guesses)];
  const files = projects.map(({ file }) => file);
  const file = path.join(path.dirname(files[0]!), draftName(files[0]!));
  return {
    file,
    text: textOf(files.join(' and '), ['x-faultline:', ...indented(body)]),
    target: [...files, file].join(COMPOSE_FILE_SEPARATOR),
    summary: summaryOf(guesses[0]!, name),
  };
}

function forApi(source: string, api: Api): Draft {
  const guesses = httpGuesses(api);
  const health = healthCheckOf(api);
  const node = [
    field(
      'run',
      todo('command'),
      'Starts your server in the foreground, in an empty directory. It must listen on {host} and {port}.\n' +
        '{dir} is the directory of this file, as in: node {dir}/server.js',
    ),
    field('environment', { HOST: '{host}', PORT: '{port}' }),
    field('ports', [api.port ?? 8080]),
    ...(health === undefined ? [] : [field('ready', health)]),
  ];
  const file = draftName(source);
  return {
    file,
    text: textOf(source, [...node.flatMap(linesOf), '', ...clientsLines(guesses)]),
    target: file,
    summary: summaryOf(guesses[0]!, 'your server'),
  };
}

function summaryOf({ workload, protocol }: Guess, server: string): string {
  return `It describes the workload "${workload}" for ${server}, with the ${protocol} client.`;
}
