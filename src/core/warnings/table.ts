/**
 * Every warning of faultline: its code, the data that it needs, and its text. A warning limits what a verdict
 * means, and never changes it. To add one, add a row, and call `warning` where it arises. Every output then
 * shows it.
 */
import { CHECKER_WARNINGS } from './checker-rows.ts';
import { RUN_WARNINGS } from './run-rows.ts';
import { SCHEDULE_WARNINGS } from './schedule-rows.ts';
import { SEARCH_WARNINGS } from './search-rows.ts';

export const WARNINGS = {
  ...RUN_WARNINGS,
  ...CHECKER_WARNINGS,
  ...SCHEDULE_WARNINGS,
  ...SEARCH_WARNINGS,
} as const;

export type WarningCode = keyof typeof WARNINGS;
