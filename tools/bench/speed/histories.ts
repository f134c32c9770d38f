/** The history files that the `speed` benchmark checks. */
import { appendFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { KeyedRandom } from '../../../src/core/random.ts';
import { exportedText } from '../../../src/formats/export.ts';
import { serialHistory } from '../shared/txn-history.ts';

/** Like Porcupine's etcd logs: five clients read, write and compare-and-set one register. */
export function writeEtcdLog(directory: string): void {
  const random = new KeyedRandom(1, 'etcd log');
  const lines: string[] = [];
  const log = (...columns: readonly unknown[]) => lines.push(`INFO  jepsen.util - ${columns.join('\t')}\n`);
  let register: number | 'nil' = 'nil';
  for (let round = 0; round < 18; round++) {
    const calls = [0, 1, 2, 3, 4].map((process) => {
      random.at(5 * round + process);
      const [f, old, next] = [[':read', ':write', ':cas'][random.int(3)], random.int(5), random.int(5)];
      const value = f === ':read' ? 'nil' : f === ':write' ? next : `[${old} ${next}]`;
      log(process, ':invoke', f, value);
      return { process, f, old, next, value };
    });
    for (const { process, f, old, next, value } of calls.reverse()) {
      const fails = f === ':cas' && register !== old;
      if (f !== ':read' && !fails) register = next;
      log(process, fails ? ':fail' : ':ok', f, f === ':read' ? register : value);
    }
  }
  writeFileSync(path.join(directory, 'etcd.log'), lines.join(''));
}

export function writeTransactions(directory: string): void {
  const history = serialHistory({ txns: 1_000_000, processes: 20, opsMax: 4, writesPerKey: 32 });
  for (const text of exportedText(history, 'edn')) appendFileSync(path.join(directory, 'history.edn'), text);
}
