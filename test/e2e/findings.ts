/** The option files in `targets/external/NAME/findings` and `controls`, and their runs on real servers. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import netns from '../../src/deployments/netns.ts';
import { faultline } from '../contract/faultline.ts';
import { isInstalled } from '../installed.ts';
import { titled } from '../titled.ts';

export const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const RUN_MS_MAX = 240_000;
/**
 * Only some runs show this finding, and a real run cannot be replayed. simulated-findings.integration.test.ts
 * replays a run that shows it, and `npm run bench -- findings` measures how often a real one does.
 */
const ONLY_SIMULATED = ['targets/external/nats/findings/replica-divergence.yaml'];

type Directory = 'findings' | 'controls';

export function filesOf(server: string, directory: Directory): string[] {
  const own = path.join('targets/external', server, directory);
  const names = existsSync(path.join(ROOT, own)) ? readdirSync(path.join(ROOT, own)) : [];
  return names.map((name) => path.join(own, name));
}

/** Defines a test for each file. A missing server is skipped, because its run would install it. */
export async function testOptionFiles(directory: Directory, exitCode: number): Promise<void> {
  const noNamespaces = (await netns.available()).reason;
  for (const { name, install } of await new Catalog().all('server')) {
    const missing = install?.programs?.find((program) => !isInstalled(program));
    const noServer = missing && `it needs ${missing}`;
    for (const file of filesOf(name, directory).filter((each) => !ONLY_SIMULATED.includes(each))) {
      const needsNamespaces = readFileSync(path.join(ROOT, file), 'utf8').includes('on: netns');
      const obstacle = noServer ?? (needsNamespaces ? noNamespaces : undefined);
      const title = titled(`${file} ends with ${exitCode}`, obstacle);
      it.skipIf(obstacle)(title, { timeout: RUN_MS_MAX }, async () => {
        const answer = await faultline(['test', '--config', file, '--seed', '1', '--no-report']);
        expect(answer.exitCode, `${answer.stdout}${answer.stderr}`).toBe(exitCode);
      });
    }
  }
}
