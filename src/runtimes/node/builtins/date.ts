/**
 * `Date` and `Intl` on the wall clock of a simulated machine, in the program's time zone. Dates are real
 * ones.
 */
import type { ProgramHost } from '../program-host.ts';
import { overriding } from './unsupported.ts';

export function simulatedDate(host: ProgramHost): DateConstructor {
  const now = (): number => Math.floor(host.wallMs());
  const parse = (text: unknown): number => host.timeZone.parse(String(text));
  const timeOf = (args: unknown[]): unknown => {
    if (args.length === 0) return now();
    if (args.length > 1) return host.timeZone.toTime(Date.UTC(...(args as [number, number])));
    return typeof args[0] === 'string' ? parse(args[0]) : args[0];
  };
  function SimulatedDate(...args: unknown[]): Date | string {
    if (new.target === undefined) return new Date(now()).toString();
    return Reflect.construct(Date, [timeOf(args)], new.target === SimulatedDate ? Date : new.target);
  }
  Object.defineProperties(SimulatedDate, { name: { value: 'Date' }, length: { value: Date.length } });
  return Object.assign(SimulatedDate, { prototype: Date.prototype, now, parse, UTC: Date.UTC }) as never;
}

export function simulatedIntl(host: ProgramHost): object {
  function DateTimeFormat(locales?: string, options?: unknown): Intl.DateTimeFormat {
    const args = [locales, host.timeZone.asDefault(options)];
    const real: Intl.DateTimeFormat = Reflect.construct(
      Intl.DateTimeFormat,
      args,
      new.target ?? DateTimeFormat,
    );
    for (const name of ['format', 'formatToParts'] as const) {
      const method = (date: Date | number = host.wallMs()) =>
        Reflect.apply(Reflect.get(Intl.DateTimeFormat.prototype, name, real), real, [date]);
      // Not in place of a subclass's method.
      if (Object.getPrototypeOf(real) === Intl.DateTimeFormat.prototype)
        Object.defineProperty(real, name, { value: method, writable: true, configurable: true });
    }
    return real;
  }
  const { prototype, supportedLocalesOf } = Intl.DateTimeFormat;
  return overriding(Intl, {
    DateTimeFormat: Object.assign(DateTimeFormat, { prototype, supportedLocalesOf }),
  });
}

/** The default of `lastModified` is the current time. */
export function simulatedFile(host: ProgramHost): object {
  return new Proxy(File, {
    construct(real, args, newTarget) {
      const options = { ...args[2], lastModified: args[2]?.lastModified ?? Math.floor(host.wallMs()) };
      return Reflect.construct(real, args.length < 2 ? args : [args[0], args[1], options], newTarget);
    },
  });
}

/** A wait blocks the program in virtual time. No other thread could end it sooner. */
export function simulatedAtomics(host: ProgramHost): object {
  return overriding(Atomics, {
    wait(array: Int32Array, index: number, value: number, timeoutMs = Number.POSITIVE_INFINITY): string {
      const result = Atomics.wait(array, index, value, 0);
      if (result !== 'timed-out') return result;
      if (!Number.isFinite(Number(timeoutMs))) host.unsupported('Atomics.wait without a timeout');
      host.block(host.process.machine.clock.toTrueNs(Math.max(0, timeoutMs)));
      return result;
    },
    waitAsync: () => host.unsupported('Atomics.waitAsync'),
  });
}
