/** A read beyond the staleness bound, beside the operations that prove a newer version. */
import type { AnomalyView } from '../explained.ts';
import { plural } from '../format.ts';
import { typeHeadline } from '../headlines.ts';
import { namedMark, witnessScene } from '../swimlanes/scene.ts';

interface Detail {
  readonly read?: number;
  readonly lagMs: number;
  readonly versionsBehind: number;
}

const view: AnomalyView = {
  checkers: ['staleness'],
  explain({ anomaly, history }) {
    const { read, lagMs, versionsBehind } = (anomaly.detail ?? {}) as Detail;
    if (read === undefined) return null;
    const marks = anomaly.ops.map((op) => {
      const mark = namedMark(history, op, op === read ? 'wrong' : 'plain');
      return op === read
        ? { ...mark, note: `${mark.note}, ${lagMs} ms and ${plural(versionsBehind, 'version')} behind` }
        : mark;
    });
    return { headline: typeHeadline(anomaly.type), pictures: [], scene: witnessScene(anomaly.ops, marks) };
  },
};
export default view;
