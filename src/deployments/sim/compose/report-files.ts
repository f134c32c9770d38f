/**
 * The files through which a container's processes talk to faultline. They are not on a disk, so no fault
 * can lose an assertion, and no process can overwrite the lines of another.
 */
import { StringDecoder } from 'node:string_decoder';

import { LineSplitter } from '../../../env/real/host-protocol.ts';
import type { Environment } from '../../../runtimes/program-runtime.ts';
import type { ContainerMount } from '../../../sim/kernel/containers/spec.ts';
import { assertionEnvironment, assertionLineOf, SHARED_FILE } from '../../linux/assertion-files.ts';
import { STOP_FAULTS, STOP_FAULTS_PROGRAM } from '../../project/quiet-periods.ts';

const DIRECTORY = '/faultline';
const SDK_FILE = 'main.jsonl';

export const REPORT_ENVIRONMENT: Environment = {
  ...assertionEnvironment(DIRECTORY, SDK_FILE),
  ANTITHESIS_STOP_FAULTS: `${DIRECTORY}/${STOP_FAULTS}`,
};

export function reportMounts(onLine: (text: string) => void): ContainerMount[] {
  const report = (line: string): void => {
    const text = assertionLineOf(line);
    if (text !== undefined) onLine(text);
  };
  const writers = new WeakMap<object, { readonly lines: LineSplitter; readonly decoder: StringDecoder }>();
  const sink = (file: object, bytes: Uint8Array): void => {
    const writer = writers.get(file) ?? { lines: new LineSplitter(report), decoder: new StringDecoder() };
    writers.set(file, writer);
    writer.lines.push(writer.decoder.write(Buffer.from(bytes)));
  };
  const sinks = [SHARED_FILE, SDK_FILE].map(
    (name): ContainerMount => ({ type: 'sink', target: `${DIRECTORY}/${name}`, isReadOnly: false, sink }),
  );
  const program = { content: Buffer.from(STOP_FAULTS_PROGRAM), mode: 0o755, uid: 0, gid: 0 };
  return [...sinks, { type: 'file', target: `${DIRECTORY}/${STOP_FAULTS}`, isReadOnly: true, ...program }];
}
