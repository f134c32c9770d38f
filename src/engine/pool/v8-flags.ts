/**
 * V8 options for simulation. Its profile is flat, with about 800 hot functions, so the optimizing compiler
 * takes a quarter of the CPU time of a short soak and 40 % of that of a single run. Most of that goes into
 * inlining the same functions many times.
 */
import { setFlagsFromString } from 'node:v8';
import { saveCodeCache } from '../../startup/running.ts';

type Tuning = readonly [flag: string, defaultFlag: string];

const WORKER_FLAGS = [
  '--max-inlined-bytecode-size=200',
  '--max-inlined-bytecode-size-cumulative=400',
  '--min-semi-space-size=16',
  '--initial-old-space-size=128',
  // The other cores run workers too.
  '--single-threaded-gc',
];

/**
 * These flags change in a running process, which is safe only if V8 reads them once for each compilation or
 * collection. V8 aborts after a change of how it marks objects. It also aborts if
 * `--max-inlined-bytecode-size` is lowered, and a function that its compiler thread has chosen to inline no
 * longer fits.
 */
const SINGLE_RUN_FLAGS: readonly Tuning[] = [
  ['--max-inlined-bytecode-size-cumulative=60', '--max-inlined-bytecode-size-cumulative=920'],
  ['--no-turbo-loop-peeling', '--turbo-loop-peeling'],
  // Most functions of a short run are fast enough in the code of Maglev, the cheaper optimizing compiler.
  ['--invocation-count-for-turbofan=50000', '--invocation-count-for-turbofan=16000'],
  ['--semi-space-growth-factor=16', '--semi-space-growth-factor=2'],
  ['--no-parallel-scavenge', '--parallel-scavenge'],
];

/** Node's options for a worker: those of this process come last and win, but not its `--eval` script. */
export function workerExecArgv(own: readonly string[] = process.execArgv): string[] {
  const isEval = (option = '') => /^(-e|-p|-pe|--eval|--print)(=|$)/.test(option);
  const isScript = (i: number) => isEval(own[i - 1]) && !own[i - 1]!.includes('=');
  return [...WORKER_FLAGS, ...own.filter((option, i) => !isEval(option) && !isScript(i))];
}

/**
 * For a process that ends after a run or two, or after checking small files. Call it as late as possible:
 * once a flag has changed, Node can no longer use the code cache of its own modules.
 */
export function tuneForSingleRun(): void {
  setFlagsFromString(SINGLE_RUN_FLAGS.map(([flag]) => flag).join(' '));
  process.off('exit', saveUnderDefaultFlags).on('exit', saveUnderDefaultFlags);
}

/** The modules that were loaded before the tuning can be saved only under the flags of that time. */
function saveUnderDefaultFlags(): void {
  setFlagsFromString(SINGLE_RUN_FLAGS.map(([, defaultFlag]) => defaultFlag).join(' '));
  saveCodeCache();
}
