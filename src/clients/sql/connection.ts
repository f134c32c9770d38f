/** What the connections to PostgreSQL and MySQL have in common. */
import type { Address } from '../protocol.ts';

export interface SqlResult {
  readonly rows: readonly Readonly<Record<string, unknown>>[];
  /** The number of rows that an INSERT, UPDATE or DELETE has matched. */
  readonly changed: number;
}

export interface Sql {
  /** A parameter stands for each `?` of a text, or between each two texts of a list. */
  run(text: string | readonly string[], values?: readonly unknown[]): Promise<SqlResult>;
  /** False once the connection is known to be broken. */
  readonly isOpen?: boolean;
  close(): void;
}

export interface SqlAddress extends Address {
  readonly database?: string | undefined;
  /** Times and long numbers are returned as text, since a `Date` or a double would round them. */
  readonly isExact?: boolean;
}
