/**
 * Global setup: rebuilds a stale `dist/` before any test that uses it, and fails the run if the sources do
 * not compile. A run of tests that only import sources does not build.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { TestProject } from 'vitest/node';
import { build } from '../../tools/build/build.mjs';

/** A path into `dist/`, or a real deployment, whose nodes always run compiled code. */
const USES_BUILD = /\bdist\b|\bon: '(?!sim')|\/deployments\/(local|netns|docker|ssh|linux\/paths)\b/;
const RELATIVE_MODULE = /['"](\.\.?\/[^'"\n]+\.m?[jt]s)['"]/g;
const TEST_CODE = /^test\/|\/testing\//;

/** True if one of the test files, or a test helper that it imports, uses `dist/`. */
export function needsBuild(testFiles: readonly string[], root: string): boolean {
  if (testFiles.some((file) => /\.(system|nightly)\.test\.ts$/.test(file))) return true;
  const files = new Set(testFiles);
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    if (USES_BUILD.test(text)) return true;
    for (const [, specifier] of text.matchAll(RELATIVE_MODULE)) {
      const imported = path.resolve(path.dirname(file), specifier!);
      const relative = path.relative(root, imported).replaceAll(path.sep, '/');
      if (TEST_CODE.test(relative) && existsSync(imported)) files.add(imported);
    }
  }
  return false;
}

export default function setup(project: TestProject): void {
  const refresh = (testFiles: readonly string[]): void => {
    if (needsBuild(testFiles, project.config.root) && !build())
      throw new Error('these tests use dist/, which is stale, and the sources do not compile (see above)');
  };
  refresh(project.vitest.state.getPaths());
  project.onTestsRerun((specifications) => refresh(specifications.map(({ moduleId }) => moduleId)));
}
