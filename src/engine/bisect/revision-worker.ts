/** A worker process that runs variants of a failure on one revision, in its worktree. */
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Catalog } from '../../catalog.ts';
import { messageOf } from '../../core/errors.ts';
import type { Failure, VariantOutcome } from '../../core/reproduction.ts';
import type { Variant } from '../../rca/variants.ts';
import { variantOutcomeOf } from '../../run/variant-outcome.ts';
import type { run } from '../../run.ts';
import type { JobHandler } from '../pool/worker.ts';

export interface RevisionJob {
  readonly variant: Variant;
  readonly failure: Failure;
  readonly cwd: string;
  /** The compiled `src` of the faultline that runs it: this one, or the revision's own. */
  readonly engine: string;
}

interface Engine {
  readonly run: typeof run;
  readonly catalog: Catalog;
}

export function createHandler(): JobHandler<RevisionJob, VariantOutcome> {
  let loaded: Promise<Engine> | undefined;
  return async ({ variant, failure, cwd, engine }) => {
    try {
      loaded ??= load(cwd, engine);
      const { run, catalog } = await loaded;
      return variantOutcomeOf(await run({ ...variant, catalog, soughtChecker: failure.checker }), failure);
    } catch (thrown) {
      // An old revision may be broken in any way.
      return { kind: 'masked', reason: messageOf(thrown).split('\n')[0]! };
    }
  };
}

async function load(cwd: string, engine: string): Promise<Engine> {
  process.chdir(cwd);
  const imported = (name: string) => import(pathToFileURL(path.join(engine, name)).href);
  const [{ run }, { Catalog }] = await Promise.all([imported('run.js'), imported('catalog.js')]);
  return { run, catalog: new Catalog() };
}
