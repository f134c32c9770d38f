/** Drafts a target file, or an addition to a Compose project, from the files that a user has. */
import path from 'node:path';
import { stringify } from 'yaml';
import { hasExample } from '../../clients/resources/descriptions.ts';
import { COMPOSE_FILE_SEPARATOR } from '../../core/compose-files.ts';
import { schemaLine } from '../../engine/schema-line.ts';
import type { Api } from './api.ts';
import { servicesOf, storeGuesses } from './compose-guesses.ts';
import { type Data, objectOf } from './data.ts';
import {
  alternativeLines,
  Block,
  clientsLines,
  commentLines,
  type Field,
  field,
  indented,
  linesOf,
  todo,
} from './draft.ts';
import { httpService } from './http-service.ts';
import { PASSWORD, USER } from './names.ts';
import { documentedApi } from './openapi.ts';
import { recordedApi } from './recording/recorded-api.ts';
import { type DraftedResource, type DraftedResources, draftResources } from './resources.ts';
import { selectedResources } from './selection.ts';
import { rejection, type Source, type Sources } from './sources.ts';

const REFERENCE = 'node_modules/faultline/docs/reference';
const DEFAULT_PORT = 8080;
const ACCESS_FIELDS = ['login', 'headers', 'http', 'setUp'];
const BLANK: DraftedResource = {
  name: `/${todo('path')}`,
  entry: { [todo('text field')]: 'a' },
  comment: 'The path to which records are posted, and a body, as in /notes/: { title: a, text: b }',
};

const GUESSED = field(
  'guessed',
  true,
  'init chose the values below, so the check sends none that may be the key of one of your records.',
);

/** What the user has said about the server. */
export interface Start {
  readonly run: string | undefined;
  readonly port: number | undefined;
  readonly service: string | undefined;
  /** The resources to draft. Default: all. */
  readonly only?: readonly string[] | undefined;
}

interface Layout {
  readonly file: string;
  /** The Compose files that the draft adds to. */
  readonly project: readonly string[];
  /** What the draft describes, if that is not the resources. */
  readonly summary?: string;
  /** The lines of the file, around those of `resources`. */
  lines(resources: readonly string[]): string[];
}

export interface Draft extends DraftedResources, Omit<Layout, 'lines'> {
  readonly notes: readonly string[];
  /** The rejected resources become comments, which the user can correct. */
  text(kept: readonly DraftedResource[], rejected?: readonly DraftedResource[]): string;
}

/** Throws `BadInputError`. It writes nothing. */
export function draftFrom({ api: source, compose, target }: Sources, start: Start): Draft {
  const files = [...compose, target, source].flatMap((each) => each?.file ?? []);
  if (start.run !== undefined && (target ?? compose[0]) !== undefined)
    throw rejection(`omit --run, because ${(target ?? compose[0])!.file} says how the system starts`);
  if (start.service !== undefined && compose.length === 0) throw rejection('--service needs a Compose file');
  const api = source && (source.kind === 'openapi' ? documentedApi : recordedApi)(source.data);
  const all = api === undefined ? { resources: [], leftOut: [] } : draftResources(api);
  const drafted =
    api && start.only ? { resources: selectedResources(all.resources, start.only), leftOut: [] } : all;
  const { lines, ...layout } =
    compose.length > 0 ? composeLayout(compose, api, start) : serverLayout(files[0]!, target, api, start);
  const page = layout.summary === undefined ? 'resources.md' : 'client-descriptions.md';
  const head = commentLines(
    `Drafted from ${files.join(' and ')}.\nThe fields are described in ${REFERENCE}/${page}.`,
  );
  return {
    ...layout,
    ...drafted,
    notes: api?.notes ?? [],
    text(kept, rejected = []) {
      const entries = (kept.length > 0 ? kept : [BLANK]).flatMap(resourceLines);
      const comments = rejected.flatMap(resourceLines).map((line) => `# ${line}`);
      const body = lines([
        ...(kept.length > 0 ? linesOf(GUESSED) : []),
        'resources:',
        ...indented([...entries, ...comments]),
      ]);
      return `${[schemaLine('target', layout.file), ...head, '', ...body].join('\n')}\n`;
    },
  };
}

/** The argument of `faultline test` for the draft, if it is stored in that file. */
export function targetArgument({ project }: Draft, file: string): string {
  return [...project, file].join(COMPOSE_FILE_SEPARATOR);
}

function draftName(file: string): string {
  return `${path.parse(file).name}.faultline.yaml`;
}

function resourceLines({ name, entry, comment }: DraftedResource): string[] {
  const fields = Object.entries(entry).map(([key, value]) => field(key, value));
  return linesOf(field(name, hasExample(entry) ? new Block(fields) : entry, comment));
}

/** If the user's own file says how to authenticate, that replaces what the source says. */
function accessFields(api: Api | undefined, own: Data, port: number | string | undefined): Field[] {
  const hasOwn = own.login !== undefined || own.headers !== undefined || 'user' in objectOf(own.http);
  const { signUp, login = [], headers, isBasic } = (hasOwn ? undefined : api?.access) ?? {};
  const http: Record<string, unknown> = isBasic ? { user: USER, password: PASSWORD } : {};
  Object.assign(http, own.http, port === undefined ? {} : { port });
  return [
    field('http', http),
    field('setUp', own.setUp ?? signUp),
    field('login', own.login ?? (login.length === 1 ? login[0] : login)),
    field('headers', own.headers ?? headers),
  ].filter(({ value }) => Object.keys(value ?? {}).length > 0);
}

function composeLayout(sources: readonly Source[], api: Api | undefined, start: Start): Layout {
  const services = servicesOf(sources.map(({ data }) => data));
  const names = services.map(({ name }) => name);
  if (
    start.service !== undefined &&
    !names.includes(start.service) &&
    !sources.some(({ data }) => data.include)
  )
    throw rejection(`--service must be one of ${names.join(', ')}`);
  const found = httpService(services, { name: start.service, port: start.port ?? api?.port });
  const stores = storeGuesses(services);
  const project = sources.map(({ file }) => file);
  const file = path.join(path.dirname(project[0]!), draftName(project[0]!));
  const extension = (service: string, lines: readonly string[]): string[] => {
    const choices = `The service that clients talk to: ${names.join(', ') || 'any one'}.`;
    return ['x-faultline:', ...indented([...linesOf(field('clientService', service, choices)), ...lines])];
  };
  const [store] = stores;
  const isStoreOnly = found === undefined || stores.some(({ service }) => service === found.name);
  if (api === undefined && store !== undefined && isStoreOnly) {
    const summary = `It describes the workload "${store.workload}" for ${store.service}.`;
    return { file, project, summary, lines: () => extension(store.service, clientsLines(stores)) };
  }
  const own: Data = Object.assign({}, ...sources.map(({ data }) => objectOf(data['x-faultline'])));
  const port = start.port ?? found?.port ?? api?.port ?? todo('port inside the container');
  // Compose merges the user's own fields with those of the draft.
  const access = accessFields(api, own, port).flatMap((each) => {
    if (own[each.name] === undefined) return linesOf(each);
    return each.name === 'http'
      ? linesOf(field('http', { port: start.port ?? objectOf(own.http).port ?? port }))
      : [];
  });
  return {
    file,
    project,
    lines: (resources) =>
      extension(start.service ?? found?.name ?? todo('service'), [
        // Compose would replace a dollar sign and the word after it with a variable.
        ...[...access, ...resources].map((line) => line.split('$').join('$$')),
        ...alternativeLines(stores),
      ]),
  };
}

function serverLayout(
  firstFile: string,
  target: Source | undefined,
  api: Api | undefined,
  start: Start,
): Layout {
  const server =
    target === undefined ? serverFields(api!, start).flatMap(linesOf) : copiedServerLines(target);
  const access = accessFields(api, target?.data ?? {}, target && start.port).flatMap(linesOf);
  return {
    // Beside the target file, {dir} keeps its meaning.
    file: path.join(path.dirname(target?.file ?? '.'), draftName(firstFile)),
    project: [],
    lines: (resources) => [...server, '', ...access, ...resources],
  };
}

function serverFields({ port, ready }: Api, start: Start): Field[] {
  const usage =
    'Starts your server in the foreground, in an empty directory. It must listen on {host} and {port}.\n' +
    '{dir} is the directory of this file, as in: node {dir}/server.js';
  return [
    start.run === undefined ? field('run', todo('command'), usage) : field('run', start.run),
    field('environment', { HOST: '{host}', PORT: '{port}' }),
    field('ports', [start.port ?? port ?? DEFAULT_PORT]),
    ...(ready === undefined ? [] : [field('ready', ready)]),
  ];
}

function copiedServerLines({ data }: Source): string[] {
  const replaced = [...ACCESS_FIELDS, 'clients', 'resources', 'guessed', 'check'];
  const fields = Object.entries(data).filter(([name]) => !replaced.includes(name));
  return stringify(Object.fromEntries(fields), { lineWidth: 0, singleQuote: true }).trimEnd().split('\n');
}
