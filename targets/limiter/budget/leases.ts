/**
 * The lease protocol between gates and the coordinator. A gate has at most one report in flight. It may spend
 * its permits for `leaseMs`, on its own clock, after sending the last report that was acknowledged. It then
 * discards them and starts a new session. The coordinator counts them as spent slightly later.
 */
import { type Codec, wire } from '../../../src/index.ts';
import { type Limit, limit } from '../limits.ts';

const { list, record, text, uint } = wire;

/** The usage of one key since the last report. */
export interface KeyUsage {
  readonly key: string;
  readonly limit: Limit;
  readonly spent: number;
  readonly returned: number;
  /** The number of permits that the gate wants to hold. */
  readonly wanted: number;
}

export interface Report {
  /** The gate's session id, which is the number of the session's first report. */
  readonly session: number;
  readonly number: number;
  readonly uses: readonly KeyUsage[];
}

/** Reply to a report. `granted` has the additional permits for each of its `uses`, in order. */
export interface LeaseGrant {
  readonly number: number;
  readonly granted: readonly number[];
}

export const report: Codec<Report> = record<Report>({
  session: uint,
  number: uint,
  uses: list(record<KeyUsage>({ key: text, limit, spent: uint, returned: uint, wanted: uint })),
});

export const grant: Codec<LeaseGrant> = record<LeaseGrant>({ number: uint, granted: list(uint) });
