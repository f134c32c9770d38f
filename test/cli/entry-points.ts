/** The commands that give a verdict on a scenario of the target `./t.mjs`. */

export interface EntryPoint {
  readonly files: Readonly<Record<string, string>>;
  readonly words: string;
}

export function entryPoints(
  nemesis: string,
  timeLimitS: number,
): Record<'test' | 'soak' | 'suite', EntryPoint> {
  const options = `./t.mjs --nemesis ${nemesis} -t ${timeLimitS} --no-report`;
  const cell = `{ targets: ./t.mjs, nemeses: ["${nemesis}"], time-limit: ${timeLimitS}, seeds: 2 }`;
  return {
    test: { files: {}, words: `test ${options} -s 1 --json` },
    soak: { files: {}, words: `soak ${options} --seeds 2 -j 1 --json` },
    suite: {
      files: { 's.yaml': `shrink: 0\ntests: [${cell}]` },
      words: 'suite s.yaml -j 1 --night a --json',
    },
  };
}
