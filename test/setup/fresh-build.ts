/** Global setup: rebuilds a stale `dist/`, which the tests run, and fails if the sources do not compile. */
import type { TestProject } from 'vitest/node';
import { build } from '../../tools/build/build.mjs';

function refresh(): void {
  if (!build()) throw new Error('dist/ is stale, and the sources do not compile (see above)');
}

export default function setup(project: TestProject): void {
  refresh();
  project.onTestsRerun(refresh);
}
