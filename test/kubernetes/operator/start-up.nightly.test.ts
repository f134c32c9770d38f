/** In a pod the operator is process 1, which a signal ends only if it has a handler. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import path from 'node:path';
import { execaNode } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { scratchDirectory } from '../../setup/scratch.ts';
import { CONTEXT, kubeconfigOf } from '../cluster/configuration.ts';

it('handles SIGTERM while it waits for its first response', async () => {
  const silent = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const server = `https://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const directory = scratchDirectory('faultline-operator-');
  const file = path.join(directory, 'kubeconfig');
  const config = kubeconfigOf({ server, certificate: '', token: 'none' });
  writeFileSync(file, JSON.stringify({ ...config, 'current-context': CONTEXT }));

  const args = ['--backups', directory, '--kubeconfig', file];
  const operator = execaNode('dist/targets/operator/kubernetes/operator-process.js', args, { reject: false });
  await once(silent, 'connection');
  operator.kill('SIGTERM');
  expect((await operator).exitCode).toBe(0);
});
