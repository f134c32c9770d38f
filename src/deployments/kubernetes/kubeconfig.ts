/** Loads the official Kubernetes client, a large and optional peer dependency, for one named context. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import type * as Library from '@kubernetes/client-node';
import { BadInputError, messageOf } from '../../core/errors.ts';
import { unknownName } from '../../core/nearest.ts';

const PACKAGE = '@kubernetes/client-node';

export interface Client {
  readonly library: typeof Library;
  /** The configuration has only the named context. */
  readonly config: Library.KubeConfig;
}

/** Reads the files that kubectl would read. Contacts no host. Throws `BadInputError`. */
export async function loadClient(name: string): Promise<Client> {
  const library = await loadLibrary();
  const files = kubeconfigFiles();
  const configs = files.filter((file) => existsSync(file)).map((file) => read(library, file));
  if (configs.length === 0)
    throw badConfig(`there is no kubeconfig at ${files.join(' or ')}; name one in the variable KUBECONFIG`);
  // As in kubectl, the first file that defines a name wins.
  const contexts = configs.flatMap((each) => each.contexts);
  const context = contexts.find((each) => each.name === name);
  if (context === undefined) {
    const known = contexts.map((each) => each.name);
    const message = `${unknownName('context', name, known)} (the kubeconfig is ${files.join(' and ')})`;
    throw new BadInputError('unknown-name', message);
  }
  const cluster = configs.flatMap((each) => each.clusters).find((each) => each.name === context.cluster);
  if (cluster === undefined)
    throw badConfig(
      `the context "${name}" names the cluster "${context.cluster}", which the kubeconfig lacks`,
    );
  const user = configs.flatMap((each) => each.users).find((each) => each.name === context.user);
  const config = new library.KubeConfig();
  config.loadFromClusterAndUser(cluster, user ?? { name: 'anonymous' });
  return { library, config };
}

function kubeconfigFiles(): string[] {
  const listed = (process.env.KUBECONFIG ?? '').split(delimiter).filter((file) => file !== '');
  return listed.length > 0 ? listed : [join(homedir(), '.kube', 'config')];
}

async function loadLibrary(): Promise<typeof Library> {
  try {
    return await import('@kubernetes/client-node');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ERR_MODULE_NOT_FOUND' || !messageOf(error).includes(PACKAGE)) throw error;
    const message = `the deployment "kubernetes" needs the Kubernetes client library: npm install ${PACKAGE}`;
    throw new BadInputError('missing-package', message, error);
  }
}

function read({ KubeConfig }: typeof Library, file: string): Library.KubeConfig {
  const config = new KubeConfig();
  try {
    config.loadFromFile(file, { onInvalidEntry: 'filter' });
    return config;
  } catch (error) {
    // The parser's further lines quote the file, which holds credentials.
    throw badConfig(`the kubeconfig ${file} cannot be read: ${messageOf(error).split('\n')[0]}`);
  }
}

function badConfig(message: string): BadInputError {
  return new BadInputError('bad-kubeconfig', message);
}
