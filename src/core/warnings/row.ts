/** A warning, and the row of the table from which it is made. */

/** Programs use the code, the subject and the data. The message is for people, and may change. */
export interface Warning {
  /** A stored warning may have a code of a later release. */
  readonly code: string;
  /** Empty if the warning is about the whole run. */
  readonly subject: string;
  readonly data: Readonly<Record<string, unknown>>;
  readonly message: string;
}

export interface WarningRow {
  /** Its argument has the warning's data, and its `subject` if the warning has one. */
  text(data: never): string;
  /** An invalid verdict shows it too. Others are dropped, because a weak test does not weaken an anomaly. */
  readonly accompaniesFailure?: true;
}

export type WarningRows = Readonly<Record<string, WarningRow>>;

/** What a warning is about, such as a resource or a nemesis. Seeds merge warnings by code and subject. */
export interface About {
  readonly subject: string;
}
