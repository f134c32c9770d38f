/** The third-party packages of examples/npm, which `npm ci` at the root does not install. */
import { isInstalled } from '../tools/install-findings.mjs';

/** Fails the calling test with the command to run, before a simulated node fails to import a package. */
export function requireFindingsPackages(): void {
  if (!isInstalled())
    throw new Error('Run `npm run install:findings`: the packages of examples/npm are missing or outdated.');
}
