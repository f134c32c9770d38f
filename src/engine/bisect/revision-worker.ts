/** A worker process that runs variants of a failure on one revision, in its worktree. */
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Catalog } from '../../catalog.ts';
import { messageOf } from '../../core/errors.ts';
import { HANG } from '../../core/hang-error.ts';
import type { Failure } from '../../core/reproduction.ts';
import type { VariantOutcome } from '../../rca/bisect/sampler.ts';
import type { Variant } from '../../rca/bisect/variants.ts';
import type { RunOutcome, run } from '../../run.ts';
import { serveJobs } from '../pool/worker.ts';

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

/** These end a run early, before it could show another failure. */
const FATAL = [HANG, 'livelock', 'node-exits'];

let loaded: Promise<Engine> | undefined;

serveJobs(async ({ variant, failure, cwd, engine }: RevisionJob): Promise<VariantOutcome> => {
  try {
    loaded ??= load(cwd, engine);
    const { run, catalog } = await loaded;
    return outcomeOf(await run({ ...variant, catalog, soughtChecker: failure.checker }), failure);
  } catch (thrown) {
    // An old revision may be broken in any way.
    return { kind: 'masked', reason: messageOf(thrown).split('\n')[0]! };
  }
});

async function load(cwd: string, engine: string): Promise<Engine> {
  process.chdir(cwd);
  const imported = (name: string) => import(pathToFileURL(path.join(engine, name)).href);
  const [{ run }, { Catalog }] = await Promise.all([imported('run.js'), imported('catalog.js')]);
  return { run, catalog: new Catalog() };
}

function outcomeOf({ results, history }: RunOutcome, failure: Failure): VariantOutcome {
  const found = results.flatMap(({ checker, anomalies }) => anomalies.map((each) => ({ ...each, checker })));
  if (found.some(({ checker, type }) => checker === failure.checker && type === failure.type))
    return { kind: 'fails' };
  const other = found.find(({ checker }) => checker === failure.checker || FATAL.includes(checker));
  if (other !== undefined) return { kind: 'masked', reason: `it fails in another way: ${other.message}` };
  for (let i = 0; i < history.length; i++)
    if (history.isClient(i) && history.typeAt(i) === 'ok') return { kind: 'passes' };
  return { kind: 'idle' };
}
