/**
 * Compiles the tracer and the vDSO that native programs need in the simulator. Without a C compiler, or on
 * another platform, it does nothing, and everything else still works.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const DIRECTORY = 'src/runtimes/native/tracer';
const FLAGS = [
  '-O2',
  '-s',
  '-Wall',
  '-shared',
  '-fPIC',
  '-nostdlib',
  '-ffreestanding',
  '-fno-stack-protector',
];
const OUTPUTS = {
  // The addon's signal handlers outlive the worker thread that has loaded it.
  'tracer.node': ['tracer.c', '-Wl,-z,nodelete'],
  'vdso.so': ['vdso.c', '-Wl,-T,vdso.lds,--hash-style=both,--build-id=none,-soname,linux-vdso.so.1'],
};

const compiler = () => process.env.CC ?? 'cc';

export function hasCompiler() {
  return spawnSync(compiler(), ['--version'], { stdio: 'ignore' }).error === undefined;
}

/** Returns false if a compiler is there and fails. The digest keys the cache of prepared disks. */
export function compileNative(root, stdio, sourceDigest) {
  const cwd = path.join(root, DIRECTORY);
  if (process.platform !== 'linux' || process.arch !== 'x64' || !existsSync(cwd)) return true;
  writeFileSync(path.join(root, 'dist', DIRECTORY, 'sources.digest'), sourceDigest);
  for (const [output, inputs] of Object.entries(OUTPUTS)) {
    const argv = [...FLAGS, ...inputs, '-o', path.join(root, 'dist', DIRECTORY, output)];
    const { status, error } = spawnSync(compiler(), argv, { cwd, stdio });
    if (error?.code === 'ENOENT') {
      console.warn(
        'Install a C compiler (cc) to run native programs in the simulator. Everything else works.',
      );
      return true;
    }
    if (status !== 0) return false;
  }
  return true;
}
