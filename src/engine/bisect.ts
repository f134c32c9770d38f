/** Finds the commit that introduced the failure of a stored run, in a temporary worktree. */
import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { BadInputError } from '../core/errors.ts';
import { isSameFailure, type Reproduction, type VariantOutcome } from '../core/reproduction.ts';
import { type Runner, type Sample, Sampler } from '../rca/bisect/sampler.ts';
import { type BisectInput, bisect as search, shortHash } from '../rca/bisect.ts';
import { familiesOf } from '../rca/variants.ts';
import { isWithin } from '../store/contained-file.ts';
import { FILES } from '../store/run-directory.ts';
import { REPRODUCTION_FORMAT } from '../store/run-formats.ts';
import { isPluginName, modulesOf } from '../store/scenario-modules.ts';
import { readStored } from '../store/stored-json.ts';
import { type Bisected, stepLine } from '../text/bisect.ts';
import { displayPath, plural } from '../text/format.ts';
import { Repository } from './bisect/repository.ts';
import type { RevisionJob } from './bisect/revision-worker.ts';
import { manifestIn, Worktree } from './bisect/worktree.ts';
import type { Context } from './context.ts';
import { WorkerPool } from './pool/worker-pool.ts';
import { WORKER_SILENCE_MS } from './seeds/seed-loop.ts';
import { isDeterministic, reproductionOf, type ShrinkRequest, withShrunk } from './shrink.ts';
import { TimeBudget } from './time-budget.ts';

const EXTENSION = path.extname(fileURLToPath(import.meta.url));
const WORKER = fileURLToPath(new URL(`./bisect/revision-worker${EXTENSION}`, import.meta.url));
const OWN_ENGINE = fileURLToPath(new URL('..', import.meta.url));

/** `budgetMs` is for the reruns on one revision. */
export interface BisectRequest extends ShrinkRequest {
  readonly good: string;
  /** By default the commit of the run, or else the user's checkout. */
  readonly bad?: string | undefined;
  readonly build?: string | undefined;
  /** Paths that every revision takes from the user's checkout. */
  readonly keep?: readonly string[] | undefined;
}

export async function bisect(request: BisectRequest, context: Context): Promise<Bisected> {
  const { stored } = request;
  const original = reproductionOf(stored, request.anomaly);
  if (!(await isDeterministic(stored, context))) {
    const why = `${displayPath(stored.dir)} ran on ${stored.scenario.on}, and bisect needs hundreds of simulated reruns`;
    throw new BadInputError('not-simulated', `${why}; find the failure with --on sim first`);
  }
  const startMs = performance.now();
  return withRevisions(request, context, async ({ repository, scratch, samplingOf }) => {
    const { good, bad } = await endpointsOf(request, repository, scratch);
    const count = (await repository.candidates(bad, [good])).length;
    context.observer.note(`bisecting ${plural(count, 'commit')}, ${shortHash(good)}..${shortHash(bad)}`);
    const bisection = await search({
      good,
      bad,
      graph: repository,
      ...samplingOf(await shrunkOf(request, original, context), original),
      onStep: async (step) =>
        context.observer.note(stepLine(step, await repository.info(step.revision.commit))),
    });
    return {
      ...bisection,
      failure: original.failure,
      firstBad: await repository.info(bisection.firstBad),
      untested: await Promise.all(
        bisection.untested.slice(0, UNTESTED_MAX).map((each) => repository.info(each)),
      ),
      untestedCount: bisection.untested.length,
      wallMs: performance.now() - startMs,
    };
  });
}

export interface Revisions {
  readonly repository: Repository;
  readonly scratch: string;
  /** Tests revisions with variants of these two runs. */
  samplingOf(shrunk: Reproduction, original: Reproduction): Pick<BisectInput, 'sampler' | 'sample'>;
}

/** Provides a temporary worktree of the repository in the working directory. */
export async function withRevisions<T>(
  request: Omit<BisectRequest, 'good'>,
  context: Context,
  use: (revisions: Revisions) => Promise<T>,
): Promise<T> {
  const repository = await Repository.at(process.cwd());
  const layout = layoutOf(request, repository.root);
  const scratch = realpathSync(mkdtempSync(path.join(tmpdir(), 'faultline-bisect-')));
  const worktree = new Worktree({ repository, scratch, build: request.build, ...layout });
  const cleanUp = () => worktree.remove().finally(() => rmSync(scratch, { recursive: true, force: true }));
  const unregister = context.onForcedExit(cleanUp);
  const samplingOf: Revisions['samplingOf'] = (...runs) => {
    const [shrunk, whole] = runs.map((run) => relocated(run, repository.root, worktree.root)) as typeof runs;
    const engine = layout.isFaultline ? path.join(worktree.root, 'dist/src') : OWN_ENGINE;
    const job = { failure: whole.failure, cwd: worktree.cwd, engine };
    return {
      sampler: new Sampler(
        familiesOf(shrunk, whole),
        [shrunk, whole].map(({ scenario, plan }) => ({ scenario, plan })),
      ),
      async sample(revision, measure) {
        await worktree.checkOut(revision);
        const reason = await worktree.build(context.signal);
        const sample: Sample =
          reason === null ? await withRunner(job, request, context, measure) : { verdict: 'skip', reason };
        return context.signal.aborted ? null : sample;
      },
    };
  };
  try {
    return await use({ repository, scratch, samplingOf });
  } finally {
    unregister();
    await cleanUp();
  }
}

/** Untested commits that are listed by name. */
const UNTESTED_MAX = 20;

/** Where the run's files are in the repository. */
function layoutOf({ stored, keep = [] }: Pick<BisectRequest, 'stored' | 'keep'>, root: string) {
  const fromRoot = (name: string) => path.relative(root, realpathSync(name));
  const isInside = (name: string) => existsSync(name) && isWithin(root, realpathSync(name));
  const wrong = keep.find((name) => !isInside(name) || fromRoot(name) === '');
  if (wrong !== undefined)
    throw new BadInputError(
      'bad-option',
      `--keep ${wrong}: there is no such file or directory below ${root}`,
    );
  const { target } = stored.scenario;
  const modules = modulesOf(stored.scenario).filter(isInside).map(fromRoot);
  // The bundled targets change with faultline itself, so each of its revisions runs its own engine.
  const isFaultline = isPluginName(target) && manifestIn(root).name === 'faultline';
  const isElsewhere = isPluginName(target) || existsSync(target);
  if (!isFaultline && modules.length === 0 && isElsewhere) {
    const message = `the target ${target} is not part of the repository ${root}, so no commit there changes the run`;
    throw new BadInputError('nothing-to-bisect', message);
  }
  return { cwd: fromRoot('.'), keep: keep.map(fromRoot), modules, isFaultline };
}

async function endpointsOf(request: BisectRequest, repository: Repository, scratch: string) {
  const resolved = async (option: string, revision: string) => {
    const commit = await repository.resolve(revision);
    if (commit !== null) return commit;
    const hint = 'a shallow clone needs "git fetch --unshallow"';
    throw new BadInputError(
      'bad-option',
      `--${option} ${revision} is not a commit of this repository; ${hint}`,
    );
  };
  const good = await resolved('good', request.good);
  // A stored run is data, so it can select only code that the user's branch already contains.
  const recorded = /^[0-9a-f]+$/.exec(request.stored.result!.provenance.git ?? '')?.[0];
  const isOnBranch = recorded !== undefined && (await repository.isAncestor(recorded, 'HEAD'));
  const bad = await resolved(
    'bad',
    request.bad ?? (isOnBranch ? recorded : await repository.snapshot(scratch)),
  );
  if (good !== bad && (await repository.isAncestor(good, bad))) return { good, bad };
  const relation = good === bad ? 'is' : 'is not an ancestor of';
  throw new BadInputError(
    'bad-option',
    `--good ${request.good} ${relation} the failing commit ${shortHash(bad)}`,
  );
}

/** The stored shrunk run, or a new one. The original serves if the user's checkout no longer fails. */
async function shrunkOf(
  request: BisectRequest,
  original: Reproduction,
  context: Context,
): Promise<Reproduction> {
  const stored = readStored(request.stored.dir, FILES.shrunk, REPRODUCTION_FORMAT);
  if (stored !== null && !isSameFailure(stored.failure, original.failure)) {
    context.observer.note(`${FILES.shrunk} shows ${stored.failure.type}; bisecting with the whole run`);
    return original;
  }
  if (stored !== null) {
    // Only the modules of the run's own scenario have been authorized.
    const { target, workload, nemeses, bug, on } = original.scenario;
    return { ...stored, scenario: { ...stored.scenario, target, workload, nemeses, bug, on } };
  }
  try {
    // An older commit may lack the invariant that shrinking would otherwise follow.
    const anomaly = original.failure.type;
    return await withShrunk({ ...request, anomaly }, context, async ({ smallest }) => smallest);
  } catch (thrown) {
    if (!(thrown instanceof BadInputError)) throw thrown;
    context.observer.note('the run could not be shrunk in this checkout; bisecting with the whole run');
    return original;
  }
}

/** Relative paths follow the worker's directory; absolute ones must be moved into the worktree. */
function relocated(run: Reproduction, from: string, to: string): Reproduction {
  const moved = (name: string) =>
    path.isAbsolute(name) && existsSync(name) && isWithin(from, realpathSync(name))
      ? path.join(to, path.relative(from, realpathSync(name)))
      : name;
  const { target, workload, nemeses, bug } = run.scenario;
  const modules = { target: moved(target), workload: moved(workload), nemeses: nemeses.map(moved) };
  return { ...run, scenario: { ...run.scenario, ...modules, bug: bug === null ? null : moved(bug) } };
}

/** Each revision gets new workers, because a process cannot unload modules. */
async function withRunner(
  job: Omit<RevisionJob, 'variant'>,
  { jobs, budgetMs }: ShrinkRequest,
  context: Context,
  measure: (run: Runner) => Promise<Sample>,
): Promise<Sample> {
  const pool = new WorkerPool<RevisionJob, VariantOutcome>({
    module: WORKER,
    size: jobs,
    purpose: 'tests a revision',
    timeoutMs: () => WORKER_SILENCE_MS,
    onCrash: (_, cause) => ({ kind: 'masked', reason: `the process died (${cause})` }),
  });
  try {
    return await measure((variants, onOutcome, share) => {
      function* all() {
        for (const variant of variants) yield { ...job, variant };
      }
      const deadline = share === undefined ? undefined : new TimeBudget(share * budgetMs, context).signal();
      return pool.run({
        jobs: all(),
        signal: context.signal,
        deadline,
        inOrder: (outcome, each) => onOutcome(outcome, each.variant),
      });
    });
  } finally {
    pool.close();
  }
}
