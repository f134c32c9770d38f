/** Tests of native programs need the platform of the tracer, and the compiler that builds it. */
import { spawnSync } from 'node:child_process';
import { IS_LINUX } from './platform.ts';

export const isInstalled = (program: string): boolean => spawnSync(program, ['--version']).status === 0;

export const CAN_TRACE: boolean = IS_LINUX && process.arch === 'x64' && isInstalled('cc');

export function withTracer(name: string): string {
  return CAN_TRACE ? name : `${name}: NOT TESTED, needs Linux x86-64 and cc`;
}
