/** State shared by all parts of the checker: the history table, the positions and the findings. */
import type { History } from '../../src/index.ts';
import type { Explainer } from './explainer.ts';
import type { Finder } from './finder.ts';
import type { LogFindings } from './log-findings.ts';
import type { LogTable } from './log-table.ts';
import type { Positions } from './positions.ts';

export interface Subject {
  readonly history: History;
  readonly table: LogTable;
  readonly positions: Positions;
  readonly findings: LogFindings;
  readonly finder: Finder;
  readonly explainer: Explainer;
  /** True if event order is meaningful across processes. */
  readonly realtime: boolean;
  /** When the last fault was healed; infinity if one was never healed. */
  readonly healedNs: number;
}
