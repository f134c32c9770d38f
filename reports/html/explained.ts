/**
 * Gives an anomaly a headline and diagrams. Each kind has a view in `anomalies/`, which names the checkers
 * that it explains or recognizes the evidence by its shape. To support a new checker, add a file.
 */
import { readdirSync } from 'node:fs';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Anomaly, type CheckResult, type History, hasLostWitness } from '../../src/index.ts';
import { typeHeadline } from './headlines.ts';
import type { Picture } from './picture.ts';
import type { Scene } from './swimlanes/scene.ts';

export interface Evidence {
  readonly anomaly: Anomaly;
  readonly check: CheckResult;
  readonly history: History;
}

export interface Explanation {
  /** What broke, in a few words: `Lost write`. */
  readonly headline: string;
  /** The first picture. Default: the operations of the witness, none of them red. */
  readonly scene?: Scene | undefined;
  /** Operations whose results the history rules out. The default scene marks them in red. */
  readonly wrongOps?: readonly number[];
  readonly pictures: readonly Picture[];
  /**
   * Summaries of operations whose values are too long to read, such as `read → 214 elements, without 17`, by
   * the index of the invocation.
   */
  readonly summaries?: ReadonlyMap<number, string>;
  /** Operations that the proof does not need but a reader does, each with its role: `a source of 36`. */
  readonly related?: ReadonlyMap<number, string>;
}

/** The default export of a file in `anomalies/`. */
export interface AnomalyView {
  /** Names of the checkers whose evidence it explains. */
  readonly checkers: readonly string[];
  /** Anomalies that it explains whatever checker has found them. */
  readonly types?: readonly string[];
  /** Recognizes the evidence of other checkers by its shape. */
  fits?(anomaly: Anomaly): boolean;
  /** Null if the evidence is insufficient, as in an older run. */
  explain(evidence: Evidence): Explanation | null;
}

export type Explain = (evidence: Evidence) => Explanation;

/** Loads all views. An anomaly that none explains is described by its type. */
export async function loadViews(): Promise<Explain> {
  const extension = extname(fileURLToPath(import.meta.url));
  const directory = new URL('./anomalies/', import.meta.url);
  const files = readdirSync(directory).filter(
    (file) => extname(file) === extension && !/\.(test|d)\./.test(file),
  );
  const modules = files.map((file) => import(/* @vite-ignore */ new URL(file, directory).href));
  const views = (await Promise.all(modules)).map((module) => module.default as AnomalyView);
  return (evidence) => {
    const { headline, type } = evidence.anomaly;
    const explanation = viewFor(views, evidence)?.explain(evidence);
    return {
      pictures: [],
      ...explanation,
      headline: headline ?? explanation?.headline ?? typeHeadline(type),
    };
  };
}

function viewFor(
  views: readonly AnomalyView[],
  { check, anomaly, history }: Evidence,
): AnomalyView | undefined {
  if (hasLostWitness(anomaly, history)) return undefined;
  const byType = views.find((view) => view.types?.includes(anomaly.type));
  const byChecker = views.find((view) => view.checkers.includes(check.checker));
  return byType ?? byChecker ?? views.find((view) => view.fits?.(anomaly));
}
