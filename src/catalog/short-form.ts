/** The short form of a client for resources: its HTTP section, written at the top of a target file. */
import * as v from 'valibot';
import { dottedPath, type Path, type Problem } from '../core/schema.ts';
import type { GivenClients } from '../target/server-target.ts';

const SECTION_FIELDS = ['resources', 'login', 'headers', 'setUp', 'accept', 'guessed'] as const;
const NAMES = [...SECTION_FIELDS, 'http', 'check'] as const;

type Name = (typeof NAMES)[number];

/** The fields of the short form that a file has. */
export type ShortForm = { readonly [Field in Name]?: unknown };

/** `client-problems.ts` checks the content of these fields, as part of the long form. */
export const SHORT_FORM_FIELDS = Object.fromEntries(
  NAMES.map((name) => [name, v.optional(name === 'http' ? v.object({}) : v.unknown())]),
) as Record<string, v.GenericSchema> as Record<Name, v.GenericSchema>;

/** `at` is the path of the map that has the fields. */
export function shortFormProblem(
  given: ShortForm & { readonly clients?: unknown },
  at: Path = [],
): Problem | undefined {
  const problemAt = (path: Path, predicate: string): Problem => ({
    path: [...at, ...path],
    message: `${dottedPath([...at, ...path])} ${predicate}`,
  });
  if (given.resources === undefined) {
    const stray = NAMES.find((name) => given[name] !== undefined);
    return (
      stray && problemAt([stray], 'needs "resources" beside it; for another workload, put it under "clients"')
    );
  }
  if ('resources' in Object(given.clients))
    return problemAt(['clients', 'resources'], 'describes the same client as "resources"; keep only one');
  const repeated = SECTION_FIELDS.find((name) => given[name] !== undefined && name in Object(given.http));
  return repeated && problemAt(['http', repeated], `repeats "${repeated}"; keep only one`);
}

/** Moves the short form under `clients`, where it comes first and so is the default workload. */
export function withLongForm<Given extends ShortForm & { readonly clients?: unknown }>(
  given: Given,
): Omit<Given, Name | 'clients'> & { clients: GivenClients } {
  const { resources, login, headers, setUp, accept, guessed, http, check, clients = {}, ...rest } = given;
  if (resources === undefined) return { ...rest, clients: clients as GivenClients };
  const fields = Object.entries({ login, headers, setUp, accept, guessed, resources });
  const section = {
    ...(http as object),
    ...Object.fromEntries(fields.filter(([, each]) => each !== undefined)),
  };
  const description = check === undefined ? { http: section } : { http: section, check };
  return { ...rest, clients: { resources: description, ...(clients as object) } as GivenClients };
}

/** Restates a problem of the long form with the path that the user wrote. */
export function asWritten(problem: Problem, given: ShortForm, at: Path = []): Problem {
  const client = [...at, 'clients', 'resources'];
  if (given.resources === undefined || client.some((key, i) => problem.path[i] !== key)) return problem;
  const inner = problem.path.slice(client.length);
  const isAtTop = SECTION_FIELDS.some((name) => name === inner[1] && given[name] !== undefined);
  const long = isAtTop ? [...client, 'http'] : client;
  const written = isAtTop ? inner.slice(1) : inner;
  const prefix = at.length === 0 ? '' : `${dottedPath(at)}.`;
  // A message about a field of the section may name only the section.
  const message = problem.message.replace(
    `${dottedPath(long)} `,
    `${dottedPath([...long, written[0] ?? 'resources'])} `,
  );
  return {
    path: [...at, ...(given[written[0] as Name] === undefined ? ['resources'] : written)],
    message: message.replace(`${dottedPath(long)}.`, prefix),
  };
}
