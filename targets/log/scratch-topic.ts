/**
 * A topic with a storage policy of its own. Retention and background flushing may lose records, which no
 * workload tolerates, so a soak applies them only here.
 */
import type { LogSettings } from './settings.ts';

export const SCRATCH = '__scratch';

export const SCRATCH_POLICIES = {
  none: {},
  'by-size': { retentionBytes: 3000, segmentBytes: 2000 },
  'by-age': { retentionMs: 1000 },
  unsynced: { flush: 'background' },
} as const;

export function topicSettings(settings: LogSettings, topic: string): LogSettings {
  return topic === SCRATCH ? { ...settings, ...SCRATCH_POLICIES[settings.scratch ?? 'none'] } : settings;
}
