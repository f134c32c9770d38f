/**
 * A real run is checked for outages at the end of its load, while operations are still in flight. In a slow
 * system that works, those would look like the start of a stall, and earn the run a longer recovery period.
 * The check therefore waits a moment for the next response.
 */
import { isFromState, responseKind } from '../core/errors.ts';
import type { History } from '../core/history/history.ts';

/** A system that has been silent for this long may really be stalling. */
const SILENCE_NS_MAX = 2e9;

/** Until when to wait, or undefined if no operation has been invoked since the latest response. */
export function responseDueNs(history: History): number | undefined {
  let isAwaited = false;
  for (let i = history.length - 1; i >= 0; i--) {
    if (!history.isClient(i)) continue;
    const type = history.typeAt(i);
    if (type === 'invoke') isAwaited = true;
    else if (isFromState(responseKind(type, history.errorAt(i))))
      return isAwaited ? history.timeNsAt(i) + SILENCE_NS_MAX : undefined;
  }
  return undefined;
}
