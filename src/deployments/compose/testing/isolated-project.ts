/** An empty project directory, with functions that define bind mounts in it and isolate a Compose model. */
import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { scratchDirectory } from '../../../../test/setup/scratch.ts';
import { isolate } from '../isolation.ts';

export function project() {
  const directory = realpathSync(scratchDirectory('faultline-isolation-'));
  const bind = (name, more = {}) => ({
    type: 'bind',
    source: join(directory, name),
    target: `/${name}`,
    ...more,
  });
  const isolated = (model, options = {}) => {
    const defaults = { directory, share: [], empty: [], hasClients: false, usedSubnets: [] };
    const { modelWith, ...rest } = isolate(model, { ...defaults, ...options });
    return { ...rest, ...modelWith('/copy') };
  };
  return { directory, bind, isolated };
}

export const READ_ONLY = { read_only: true };
