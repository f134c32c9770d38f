import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { DEFINITIONS } from './definitions.ts';

it('the manifests match the definitions of the bundled server', async () => {
  const head =
    '# Made of targets/operator/definitions.ts: npx vitest run targets/operator/definitions --update\n';
  const documents = DEFINITIONS.map((each) => stringify(each, { aliasDuplicateObjects: false }));
  await expect(head + documents.join('---\n')).toMatchFileSnapshot(
    '../../docker/kubernetes/operator/definitions.yaml',
  );
});
