import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { schemaLine } from './schema-line.ts';

it('leads from the file to the nearest installation', () => {
  const workspace = scratchDirectory('faultline-schema-');
  mkdirSync(path.join(workspace, 'node_modules/faultline'), { recursive: true });
  expect(schemaLine('suite', path.join(workspace, 'app/chaos/suite.yaml'))).toBe(
    '# yaml-language-server: $schema=../../node_modules/faultline/docs/suite.schema.json',
  );
});
