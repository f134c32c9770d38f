/** The client descriptions of a Compose project, from `x-faultline` and from a target's module. */
import path from 'node:path';
import { isObject } from '../clients/template.ts';
import { BadInputError } from '../core/errors.ts';
import type { Path, Problem } from '../core/schema.ts';
import type { ComposeModel } from '../deployments/compose/model.ts';
import type { ClientSources } from '../deployments/compose/stack.ts';
import type { GivenClients as Clients, ServerTarget } from '../target/server-target.ts';
import { projectClients } from './project-clients.ts';
import { asWritten, type ShortForm, shortFormProblem } from './short-form.ts';
import { hasLeadingZero } from './typed-text.ts';
import { readYaml, type YamlFile } from './yaml-file.ts';

const AT = ['x-faultline', 'clients'];

export interface ComposeClientsInput {
  readonly model: ComposeModel;
  /** The Compose files that may have `x-faultline`, in the order in which they are merged. */
  readonly files: readonly string[];
  /** The services that are nodes. */
  readonly services: readonly string[];
  readonly clientService: string | undefined;
  readonly settings: readonly string[];
  /** The clients of `x-faultline`, as Compose prints them. */
  readonly inFile: Clients;
  /** The fields of `x-faultline`, whose short form `inFile` has as the long form. */
  readonly written: ShortForm;
  readonly module: { readonly file: string; readonly clients: Clients };
}

/** A module's client replaces that of the file for the same workload. Throws `BadInputError`. */
export async function composeClients(
  input: ComposeClientsInput,
): Promise<Pick<ServerTarget, 'clients' | 'clientRole'> & Omit<ClientSources, 'hasModule'>> {
  const { model, services, settings, module, written } = input;
  const ports = Object.fromEntries(services.map((name) => [name, portsOf(model, name)]));
  const at = AT.slice(0, 1);
  const misplaced = shortFormProblem(written, at);
  if (misplaced !== undefined) throw located(misplaced, await readAll(input.files));
  const sources = Object.keys(input.inFile).length === 0 ? [] : await readAll(input.files);
  const inFile = inWrittenOrder(withLeadingZeros(unescaped(input.inFile), sources) as Clients, sources);
  const file = {
    clients: inFile,
    at,
    errorOf: (problem: Problem) => located(asWritten(problem, written, at), sources),
  };
  return {
    ...projectClients({ ports, clientRole: input.clientService, settings, file, module }),
    inFile,
    ports,
  };
}

function portsOf(model: ComposeModel, service: string): number[] {
  const { ports = [], expose = [] } = model.services![service]!;
  const published = ports.filter(({ protocol }) => protocol !== 'udp').map(({ target }) => target);
  return [...published, ...expose.map((each) => Number.parseInt(each, 10))];
}

/** Compose prints a dollar sign as two, so that its output can be read again. */
export function unescaped(data: unknown): unknown {
  if (typeof data === 'string') return data.replaceAll('$$', '$');
  if (Array.isArray(data)) return data.map(unescaped);
  if (!isObject(data)) return data;
  return Object.fromEntries(Object.entries(data).map(([name, each]) => [name, unescaped(each)]));
}

/** Compose reads a postcode such as `01234` in the example of a resource as an octal number. */
function withLeadingZeros(data: unknown, sources: readonly YamlFile[], at: Path = []): unknown {
  if (Array.isArray(data)) return data.map((each, i) => withLeadingZeros(each, sources, [...at, i]));
  if (isObject(data))
    return Object.fromEntries(
      Object.entries(data).map(([name, each]) => [name, withLeadingZeros(each, sources, [...at, name])]),
    );
  if (typeof data !== 'number' || at[2] !== 'resources') return data;
  const forms = [
    [...AT, ...at],
    [AT[0]!, ...at.slice(2)],
  ];
  const spellings = sources.flatMap((source) => forms.flatMap((each) => source.typedText(each) ?? []));
  return hasLeadingZero(spellings.at(-1) ?? '') ? spellings.at(-1) : data;
}

/** The files only give positions and spellings, so one that cannot be read here is left out. */
async function readAll(files: readonly string[]): Promise<YamlFile[]> {
  const read = (file: string) =>
    readYaml({ file: path.relative('', file), option: 'the target', code: 'bad-compose-file' });
  return (await Promise.all(files.map((file) => read(file).catch(() => [])))).flat();
}

function valueAt(value: unknown, at: Path): unknown {
  return at.reduce((parent, key) => (parent as Record<string, unknown> | undefined)?.[key], value);
}

/** Compose sorts the keys, but the first client is the default one. The short form comes first. */
function inWrittenOrder(clients: Clients, sources: readonly YamlFile[]): Clients {
  const written = sources.flatMap(({ value }) => Object.keys(valueAt(value, AT) ?? {}));
  if (!written.includes('resources')) written.unshift('resources');
  const names = [...written.filter((name) => name in clients), ...Object.keys(clients)];
  return Object.fromEntries(names.map((name) => [name, clients[name]!]));
}

/** The position is in the last of the files that have the longest part of the path. */
function located({ path: at, message }: Problem, sources: readonly YamlFile[]): BadInputError {
  for (let length = at.length; length >= Math.min(at.length, AT.length + 1); length--) {
    const source = sources.findLast(({ value }) => valueAt(value, at.slice(0, length)) !== undefined);
    if (source !== undefined) return source.error(source.lineOf(at), message);
  }
  return new BadInputError('bad-compose-file', message);
}
