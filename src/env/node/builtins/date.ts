/** `Date` on the wall clock of a simulated machine. Its instances are real dates. */
import type { NodeHost } from '../host.ts';
import { parseAsUtc } from '../time-zone.ts';

export function simulatedDate(host: NodeHost): DateConstructor {
  const now = (): number => Math.floor(host.wallMs());
  const timeOf = (args: unknown[]): unknown => {
    if (args.length === 0) return now();
    if (args.length > 1) return Date.UTC(...(args as [number, number]));
    return typeof args[0] === 'string' ? parseAsUtc(args[0]) : args[0];
  };
  function SimulatedDate(...args: unknown[]): Date | string {
    if (new.target === undefined) return new Date(now()).toString();
    return Reflect.construct(Date, [timeOf(args)], new.target === SimulatedDate ? Date : new.target);
  }
  Object.defineProperty(SimulatedDate, 'name', { value: 'Date' });
  const parse = (text: unknown): number => parseAsUtc(String(text));
  return Object.assign(SimulatedDate, { prototype: Date.prototype, now, parse, UTC: Date.UTC }) as never;
}
