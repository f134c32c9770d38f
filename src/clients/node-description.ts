/** Turns the description of a role into a role, whose command fills the placeholders for each node. */
import type { TlsDescription } from '../target/client-description.ts';
import type { DeclaredTests } from '../target/declared-tests.ts';
import type {
  ClientCommand,
  ServerAddress,
  ServerCommand,
  ServerNode,
  ServerRole,
} from '../target/server-target.ts';
import type {
  NodeDescription,
  ReadyMadeDescription,
  ReadyMadeName,
  TargetDescription,
  Words,
} from '../target/target-description.ts';
import {
  fillData,
  fillFields,
  fillText,
  globalValue,
  placeholdersIn,
  type Variables,
  wordsOf,
} from './template.ts';

/** What every node has a placeholder for. `{ROLE.NAME}` and `{NODE.NAME}` are those of another node. */
export const NODE_PLACEHOLDERS: readonly string[] = ['host', 'port', 'id', 'index'];

/** The functions of `src/roles`. They read real files, so the simulator does not evaluate them again. */
export type ReadyMade = Readonly<Record<ReadyMadeName, (options: object) => ServerRole>>;

export interface Surroundings {
  readonly lists: TargetDescription['lists'];
  readonly starts?: TargetDescription['starts'];
  portsOf(node: ServerAddress): readonly number[];
  /** How clients secure their connections to the node's first port. */
  tlsAt(node: ServerAddress): boolean | TlsDescription;
}

export function roleFrom(description: NodeDescription, surroundings: Surroundings): ServerRole {
  const {
    run,
    beside,
    prepare,
    files,
    environment,
    workingDirectory,
    refusesRoot,
    runtime,
    nativeFallback,
    disk,
    tornSectors,
    ready,
    ...role
  } = description;
  const secretFiles = Object.keys(files ?? {}).filter((name) => usesEnvironment(files![name], surroundings));
  const command = (node: ServerNode): ServerCommand => {
    const variables = variablesOf(node, node, surroundings);
    // A flag that only some starts have must not leave an empty argument in the others.
    const omitted = Object.keys(surroundings.starts ?? {}).filter((name) => variables(name) === '');
    const line = (words: Words): string[] =>
      wordsOf(words)
        .filter((word) => !omitted.some((name) => word === `{${name}}`))
        .map((word) => fillText(word, variables));
    return {
      run: line(run),
      ...(beside && { beside: beside.map(line) }),
      ...(prepare && { prepare: prepare.map(line) }),
      ...(files && { files: fillFields(files, variables) }),
      ...(secretFiles.length > 0 && { secretFiles }),
      ...(environment && { environment: fillFields(environment, variables) }),
      ...(workingDirectory && { workingDirectory: fillText(workingDirectory, variables) }),
      ...(refusesRoot && { refusesRoot }),
      ...(runtime && { runtime }),
      ...(nativeFallback !== undefined && { nativeFallback }),
      ...(disk && { disk }),
      ...(tornSectors && { tornSectors }),
    };
  };
  if (ready === undefined) return { ...role, command };
  return { ...role, command, ready: (node) => probe(ready, node, surroundings) };
}

export function readyMadeFrom(
  { use, schema, schemaFile, database, port, config = {}, ...role }: ReadyMadeDescription,
  surroundings: Surroundings,
  readyMade: ReadyMade,
): ServerRole {
  const filled = (node: ServerNode): unknown => fillData(config, variablesOf(node, node, surroundings));
  const given = Object.entries({ schema, schemaFile, database, port }).filter(
    ([, each]) => each !== undefined,
  );
  const made = { ...readyMade[use]({ ...Object.fromEntries(given), config: filled }), ...role };
  if (!usesEnvironment(config, surroundings)) return made;
  const command = (node: ServerNode): ServerCommand => {
    const plain = made.command(node);
    return { ...plain, secretFiles: Object.keys(plain.files ?? {}) };
  };
  return { ...made, command };
}

function usesEnvironment(data: unknown, { lists, starts }: Surroundings): boolean {
  return placeholdersIn(data)
    .flatMap((each) => [each, ...placeholdersIn(starts?.[each.name])])
    .flatMap((each) => [each, ...placeholdersIn(lists?.[each.name]?.each)])
    .some(({ name }) => name.startsWith('env.'));
}

/** The tests are a client program to every deployment, although they do not speak the line protocol. */
export function testsClient(
  given: Words,
  surroundings: Surroundings,
): ClientCommand & { readonly tests: DeclaredTests } {
  const words = wordsOf(given);
  // `env` lets the command begin with variables.
  const command = ['env', ...words];
  const argv = (node: ServerNode): string[] => {
    // The tests run on faultline's machine, in the user's own directory.
    const variables = variablesOf(node, { ...node, installFolder: '.' }, surroundings);
    return command.map((word) => fillText(word, variables));
  };
  return { command, runtime: 'native', tests: { text: words.join(' '), argv } };
}

async function probe(request: string, node: ServerNode, surroundings: Surroundings): Promise<void> {
  const { httpDriver } = await import('./http/driver.ts');
  const variables = variablesOf(node, node, surroundings);
  const driver = await httpDriver({ tls: surroundings.tlsAt(node) });
  const connection = await driver.connect(
    { host: node.host, port: surroundings.portsOf(node)[0]! },
    variables,
  );
  try {
    const { isSuccess, status } = await connection.request({ request }, variables).send();
    if (!isSuccess) throw new Error(`${request} has the status ${status}`);
  } finally {
    connection.close();
  }
}

/** `subject` is the node itself, or in a list the node of one entry. */
export function variablesOf(
  subject: ServerAddress,
  node: ServerNode,
  surroundings: Omit<Surroundings, 'tlsAt'>,
): Variables {
  const { nodes, installFolder, settings } = node;
  const partOf = (owner: ServerAddress | undefined, name: string): unknown => {
    if (owner === undefined) return undefined;
    if (name === 'port') return surroundings.portsOf(owner)[0];
    if (name !== 'index') return owner[name as 'host' | 'id' | 'url'];
    return 1 + nodes.filter(({ role }) => role === owner.role).findIndex(({ id }) => id === owner.id);
  };
  return (name) => {
    if (name === 'dir') return installFolder;
    if (NODE_PLACEHOLDERS.includes(name)) return partOf(subject, name);
    const list = surroundings.lists?.[name];
    if (list !== undefined)
      return nodes
        .filter(({ id, role }) => (list.role ?? role) === role && !(list.others && id === node.id))
        .filter(({ id }) => !node.rejoin?.absent.includes(id))
        .map((each) => fillText(list.each, variablesOf(each, node, surroundings)))
        .join(list.join ?? ',');
    // A list may have this name, which released versions did not reserve.
    if (name === 'data') return node.dataDirectory;
    const start = surroundings.starts?.[name];
    if (start !== undefined) {
      // A first node that rejoins must not bootstrap a second cluster.
      const special = node.rejoin ? start.rejoin : partOf(node, 'index') === 1 ? start.first : undefined;
      return fillText(special ?? start.default, variablesOf(node, node, surroundings));
    }
    if (name === 'version') return node.version;
    const [owner, part = ''] = name.split('.');
    const other = nodes.find(({ id, role }) => id === owner || role === owner);
    return globalValue(name, settings) ?? partOf(other, part);
  };
}
