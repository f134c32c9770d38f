/** How often does a Node program's failure get a suspect line, and how often is it that of the mistake? */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { execaNode } from 'execa';
import type { Blame } from '../../src/rca/blame.ts';
import { PROJECT } from '../paths.ts';
import type { Bench, Row } from './main.ts';
import { MISTAKES, regressionOf } from './shared/regression-project.ts';
import { cached, selected, summaryOf } from './shared/resumable.ts';

const WORKER = new URL(`./node-suspects/blame-worker${path.extname(import.meta.url)}`, import.meta.url);
/** About what the default budget of `explain` leaves after its other steps, on one core. */
const BUDGET_S = 120;

async function rowOf(name: string): Promise<Row> {
  const { reason, suspects, cpuS } = await cached(`node-suspects/${name}`, async () => {
    const options = { cwd: PROJECT, stderr: 'inherit', ipc: true } as const;
    const { ipcOutput } = await execaNode(WORKER, [regressionOf(name), String(BUDGET_S)], options);
    return ipcOutput[0] as Blame & { cpuS: number };
  });
  const mistake = name.replace(/^(consensus|primary-backup)-/, '');
  const areRight = suspects.map(({ site }) =>
    readFileSync(site.within.file, 'utf8').split('\n')[site.line - 1]!.includes(`'${mistake}'`),
  );
  const [isShown, isRight, isFirst] = [reason === null, areRight.includes(true), areRight[0] === true];
  return {
    what: reason === null ? name : `${name} (${reason})`,
    figures: { isShown: Number(isShown), isRight: Number(isRight), isFirst: Number(isFirst), cpuS },
  };
}

const bench: Bench = {
  about: `Each mistake with ${BUDGET_S} CPU-seconds. A suspect is right if its line switches the mistake on.`,
  async measure() {
    const rows: Row[] = [];
    for (const name of selected([MISTAKES])) rows.push(await rowOf(name));
    return [...rows, summaryOf('all', rows)];
  },
};

export default bench;
