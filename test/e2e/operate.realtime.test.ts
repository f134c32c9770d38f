/** Backup and restore with real local processes, as described in the raft README. */
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { BadInputError } from '../../src/index.ts';
import type { Extent } from '../../targets/raft/backup/backup-file.ts';
import { BackupOpener } from '../../targets/raft/backup/operator.ts';
import { allOf, SimGroup } from '../../targets/raft/testing/sim-group.ts';
import { type LocalNodes, startNodes } from './local-nodes.ts';

const OPERATE = path.resolve('dist/src/host/operate.js');

let group: LocalNodes;

beforeAll(async () => {
  const { settings } = new SimGroup(1);
  group = await startNodes({ target: 'raft', nodes: ['n1', 'n2', 'n3'], settings });
});

afterAll(() => group.stop());

async function operate(...words: readonly string[]) {
  const options = { encoding: 'buffer', reject: false } as const;
  const { stdout, stderr, exitCode } = await execa(
    process.execPath,
    [OPERATE, group.clusterFile, ...words],
    options,
  );
  return {
    bytes: stdout,
    text: Buffer.from(stdout).toString(),
    trouble: Buffer.from(stderr).toString(),
    exitCode,
  };
}

/** A backup of a simulated group, with its content. */
async function simulatedBackup(): Promise<{ bytes: Buffer; all: Record<string, unknown> }> {
  const group = new SimGroup(2);
  for (let i = 0; i < 30; i++) await group.write({ f: 'put', key: `k${i}`, value: i });
  const pieces: Uint8Array[] = [];
  const sink = { begin() {}, write: (bytes: Uint8Array) => void pieces.push(bytes.slice()) };
  await group.until<Extent | BadInputError>((end) => group.operator.backUp({ ...sink, end }));
  return { bytes: Buffer.concat(pieces), all: await group.all() };
}

it('restores a backup into a running cluster, and takes one of it', async () => {
  const { bytes, all } = await simulatedBackup();
  const file = path.join(group.directory, 'monday');
  await writeFile(file, bytes);
  const restored = await operate('restore', `@${file}`);
  expect(restored.trouble).toBe('');
  expect(JSON.parse(restored.text)).toMatchObject({ since: 0 });

  const taken = await operate('backup');
  const opener = new BackupOpener({});
  opener.push(taken.bytes);
  expect(allOf(opener.end().store)).toEqual(all);

  const refused = await operate('restore', `@${file}`);
  expect(refused.exitCode).toBe(1);
  expect(refused.trouble).toMatch(/^the backup belongs to group \w+, not to group \w+; .*"force"/);
});
