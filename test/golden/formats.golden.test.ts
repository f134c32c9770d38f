/** Every recorded history of another project is read in its native format. */
import { readdirSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { readHistory } from '../../src/formats/read.ts';
import { corpusDirectory, describeCorpus, IS_FETCHED } from './corpora.ts';

const CORPORA: readonly (readonly [name: string, format: string, files: number, lines: number])[] = [
  ['elle', 'jsonl', 275, 26_372],
  IS_FETCHED ? ['knossos', 'edn', 121, 47_365] : ['knossos', 'edn', 61, 22_643],
  IS_FETCHED ? ['porcupine', 'jepsen-log', 102, 17_046] : ['porcupine', 'jepsen-log', 61, 10_220],
  IS_FETCHED ? ['porcupine', 'porcupine-kv', 6, 9148] : ['porcupine', 'porcupine-kv', 5, 5100],
  ['awdit', 'awdit', 22, 2516],
  ['isovista', 'plume', 3, 1046],
];

for (const [name, format, files, lines] of CORPORA) {
  const directory = corpusDirectory(name);
  describeCorpus(directory, `the histories of ${name} in the format ${format}`, () => {
    it(`have ${files} files and ${lines} lines`, () => {
      const read = readdirSync(directory, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile() && !/^(expected|README)/.test(entry.name))
        .map((entry) => readHistory(path.join(entry.parentPath, entry.name)))
        .filter((each) => each.format === format);
      const sum = read.reduce((total, { history }) => total + history.length, 0);
      expect({ files: read.length, lines: sum }).toEqual({ files, lines });
    });
  });
}
