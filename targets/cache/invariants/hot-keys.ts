/** A key is spread over as many caches as its read rate needs, and for as long. */
import { after, type Check } from '../../shared/invariants/calls.ts';
import type { Cache } from '../caching/cache.ts';
import { SAMPLE, WIDTH, WINDOW_MS, WINDOWS_KEPT } from '../hot/hot-keys.ts';
import { rolesOf, settingsOf } from '../settings.ts';
import { ReferenceSketch } from './reference-sketch.ts';

export function watchHotKeys(cache: Cache, check: Check): void {
  const { env, hot } = cache.inspect();
  const { hotPerS } = settingsOf(env);
  const caches = Math.min(255, rolesOf(env).caches.length);
  const sample = hotPerS < SAMPLE * SAMPLE ? 1 : SAMPLE;
  const limit = Math.max(2, Math.floor(hotPerS / sample));
  const spread = new Map<number, { replicas: number; lastWindow: number }>();
  const counts = new Map<number, number>();
  let sketch = new ReferenceSketch(WIDTH);
  let [reads, window, startMs] = [0, 0, 0];

  after(hot, 'read', (replicas, hash) => {
    if (++reads % sample === 0) {
      counts.set(hash, sketch.add(hash, 0xffff));
      if (counts.get(hash)! >= limit && !spread.has(hash))
        spread.set(hash, { replicas: Math.min(2, caches), lastWindow: window + WINDOWS_KEPT });
    }
    const expected = spread.get(hash)?.replicas ?? 1;
    check(replicas === expected, () => `a key is spread over ${replicas} caches instead of ${expected}`);
  });

  after(hot, 'tick', (_, nowMs) => {
    if (nowMs - startMs >= WINDOW_MS) {
      for (const [hash, { replicas, lastWindow }] of spread) {
        const needed = Math.ceil(((counts.get(hash) ?? 0) * replicas) / limit);
        if (needed > 1)
          spread.set(hash, { replicas: Math.min(needed, caches), lastWindow: window + 1 + WINDOWS_KEPT });
        else if (window === lastWindow) spread.delete(hash);
      }
      [window, startMs, sketch] = [window + 1, nowMs, new ReferenceSketch(WIDTH)];
      counts.clear();
    }
    check(hot.size === spread.size, () => `${hot.size} keys count as hot instead of ${spread.size}`);
  });
}
