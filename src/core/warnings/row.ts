/** One row of the table of warnings. */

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
