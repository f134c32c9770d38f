/** Loads `api.ts` on demand. It imports the Kubernetes client, a large and optional peer dependency. */
import { BadInputError, messageOf } from '../../../src/index.ts';

const CLIENT = '@kubernetes/client-node';

/** Throws `BadInputError` with the install command if the client is missing. */
export async function loadApi(): Promise<typeof import('./api.ts')> {
  try {
    return await import('./api.ts');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ERR_MODULE_NOT_FOUND' || !messageOf(error).includes(CLIENT)) throw error;
    const message = `a real Kubernetes cluster needs its client library: npm install ${CLIENT}`;
    throw new BadInputError('missing-package', message, error);
  }
}
