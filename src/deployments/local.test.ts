import { expect, it, onTestFinished } from 'vitest';
import compose from './compose.ts';
import docker from './docker.ts';
import local from './local.ts';

it.each([local, docker, compose])(
  '$name advises WSL 2 on Windows, and not the simulator',
  async (deployment) => {
    const { platform } = process;
    Object.defineProperty(process, 'platform', { value: 'win32' });
    onTestFinished(() => void Object.defineProperty(process, 'platform', { value: platform }));
    const { available, reason } = await deployment.available();
    expect([available, reason]).toEqual([false, expect.stringContaining('WSL 2')]);
    expect(reason).not.toContain('sim');
  },
);
