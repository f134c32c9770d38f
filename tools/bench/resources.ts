/** The cost of checking resources, as a ratio to checking as many operations of the workload `register`. */
import { linearizable } from '../../checkers/linearizable/index.ts';
import { resources } from '../../checkers/resources/index.ts';
import { simulatedHistory } from '../../checkers/resources/testing/simulated-history.ts';
import { History, WEAKER_PROMISES, type WeakerPromise } from '../../src/index.ts';
import { type Bench, cpuMs, median, type Row } from './main.ts';
import { peakMb } from './shared/process-memory.ts';
import { registerHistory } from './shared/register-history.ts';
import { answer, type Figures, measureInSubprocess } from './shared/subprocess.ts';

/** The promises of a resource, all of which its server makes use of. */
type Load = 'register' | readonly WeakerPromise[];

const OPS = 100_000;
const CLIENTS = 5;
const INFO_RATIO = 0.01;
/** The defaults of the two workloads. */
const OPS_PER_KEY = 150;
const OPS_PER_RECORD = 15;
const REPEATS = 3;

function keyedRegisters(): History {
  const history = new History();
  for (let key = 0; key * OPS_PER_KEY < OPS; key++) {
    const load = { clients: CLIENTS, ops: OPS_PER_KEY, infoRatio: INFO_RATIO, values: 5, seed: key };
    const firstProcess = history.length;
    for (const op of registerHistory(load))
      history.append({ ...op, key, process: firstProcess + Number(op.process), timeNs: history.length });
  }
  return history;
}

function records(weaknesses: readonly WeakerPromise[]): History {
  return simulatedHistory({
    seed: 1,
    // The final reads make up the rest.
    ops: 0.955 * OPS,
    clients: CLIENTS,
    opsPerRecord: OPS_PER_RECORD,
    infoRatio: INFO_RATIO,
    defectRatio: 0,
    weaknesses,
  });
}

answer(import.meta.url, (load: Load): Figures => {
  const history = load === 'register' ? keyedRegisters() : records(load);
  const checker =
    load === 'register'
      ? linearizable({ model: 'cas-register', failObserves: true })
      : resources({ accept: load });
  const [coldMs, ...warmMs] = Array.from({ length: 1 + REPEATS }, () => {
    // Earlier garbage must not count as the time of this check.
    globalThis.gc!();
    const startedMs = cpuMs();
    const { valid, summary } = checker.check(history, { faults: [], stepsMax: 20_000_000 });
    if (valid !== true) throw new Error(summary);
    return cpuMs() - startedMs;
  });
  return { ops: history.length / 2, coldMs: coldMs!, cpuMs: median(warmMs), peakMb: peakMb() };
});

function measured(load: Load): Figures {
  return measureInSubprocess(import.meta.url, load, [...process.execArgv, '--expose-gc']);
}

const resourcesBench: Bench = {
  about:
    `CPU time of the first check and the median of ${REPEATS} more, the peak memory with the history, ` +
    'and their ratios to those of the register checker.',
  async measure() {
    const register = measured('register');
    const rows = [[], ...WEAKER_PROMISES.map((promise) => [promise])].map((accept): Row => {
      const own = measured(accept);
      const figures = {
        ...own,
        coldRatio: own.coldMs! / register.coldMs!,
        timeRatio: own.cpuMs! / register.cpuMs!,
        memoryRatio: own.peakMb! / register.peakMb!,
      };
      return { what: ['resources', ...accept].join(', '), figures };
    });
    return [
      { what: 'register', figures: { ...register, coldRatio: 1, timeRatio: 1, memoryRatio: 1 } },
      ...rows,
    ];
  },
};

export default resourcesBench;
