/** Runs the stricter checks that may contradict a valid verdict. */
import { type Warning, warning } from '../../core/warnings/warning.ts';
import type { Context } from '../context.ts';
import { adapted } from './adaptations.ts';
import { check } from './check-verdict.ts';
import { type CheckedReading, disputed, undecided, withWarnings } from './checked-reading.ts';
import type { CheckerRequest } from './checker-selection.ts';
import { stricterChoices } from './stricter-choices.ts';

/** A stricter check counts only if it finds an anomaly, so it gets a tenth of the usual budget. */
const STRICTER_STEPS_MAX = 2_000_000;

/** A valid verdict stands only for a whole history, and only if no stricter check contradicts it. */
export async function confirmed(
  { subject, found }: CheckedReading,
  request: CheckerRequest,
  context: Context,
): Promise<CheckedReading> {
  if (subject.isExcerpt)
    return {
      subject,
      found: undecided(
        found,
        'the quoted operations show no anomaly, but they are only an excerpt',
        'check the whole history of the test',
      ),
    };
  const { choices = [] } = found;
  const warnings: Warning[] = [];
  for (const stricter of stricterChoices(subject, request, choices)) {
    const restated = await adapted(subject, stricter.request, context.catalog);
    const other = await check(restated.subject, restated.request, context, STRICTER_STEPS_MAX);
    if (!stricter.isSameLevel && other.results.some(({ stats }) => Number(stats?.unknownKeys) > 0))
      warnings.push(
        warning('stricter-check-undecided', { subject: stricter.choice, promise: stricter.promise }),
      );
    if (other.valid !== false) continue;
    if (stricter.isSameLevel) {
      const hint = `the anomaly was found by a search of all orders, as with ${stricter.choice}`;
      return { subject: restated.subject, found: { ...other, hint } };
    }
    const verdicts = [
      { valid: true, choice: `--checker ${choices.map(({ checker }) => checker.name).join(',')}` },
      { valid: false, choice: stricter.choice },
    ];
    const hint = `the history is invalid if ${stricter.promise}; ${other.reasons[0]}`;
    return { subject, found: disputed(found, { about: 'what is checked', verdicts, hint }) };
  }
  return { subject, found: withWarnings(found, warnings) };
}
