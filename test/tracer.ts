/** Tests of native programs need the platform of the tracer, and the compiler that builds it. */
import { isInstalled } from './installed.ts';
import { IS_LINUX } from './platform.ts';

export const CAN_TRACE: boolean = IS_LINUX && process.arch === 'x64' && isInstalled('cc');

export function withTracer(name: string): string {
  return CAN_TRACE ? name : `${name}: NOT TESTED, needs Linux x86-64 and cc`;
}
