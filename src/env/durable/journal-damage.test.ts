import { describe, expect, it } from 'vitest';
import { CorruptFileError } from './corrupt-file.ts';
import { ExpectedJournal, JournalProgram } from './testing/journal-program.ts';
import { Machine } from './testing/machine.ts';

interface Written {
  readonly files: ReadonlyMap<string, Uint8Array>;
  readonly truth: ExpectedJournal;
  /** The last file, the end of its first frame and the start of its last one. */
  readonly last: string;
  readonly firstFrameEnd: number;
  readonly lastFrameAt: number;
}

/** Segments of several frames each, the first of them dropped; the last frame has one record. */
function written(prefix = 'text'): Written {
  const machine = new Machine(1);
  const truth = new ExpectedJournal();
  const program = new JournalProgram(machine, machine.boot(), truth);
  machine.settle();
  let lastFrameAt = 0;
  for (let i = 0; i < 60; i++) {
    lastFrameAt = [...machine.files().values()].at(-1)?.length ?? 0;
    program.write(`${prefix} ${i}`);
    program.journal.flush();
    if (i % 3 > 0) machine.settle();
    if (i === 30) program.dropHalf();
  }
  const files = machine.files();
  const [last, content] = [...files].at(-1)!;
  const firstFrameEnd = 16 + new DataView(content.buffer).getUint32(4, true);
  return { files, truth, last, firstFrameEnd, lastFrameAt };
}

/** The number of bytes truncated from a torn tail. */
function recover(files: ReadonlyMap<string, Uint8Array>, truth: ExpectedJournal, id = 'n1'): number {
  const machine = Machine.of(files);
  const program = new JournalProgram(machine, machine.boot('boot', id), truth);
  machine.settle();
  expect(program.isReady).toBe(true);
  return machine.events.find((event) => event.name === 'journal-recovered')!.tornBytes as number;
}

function sameTruth({ texts, kept }: ExpectedJournal, durable: number): ExpectedJournal {
  return Object.assign(new ExpectedJournal(), { texts, kept, durable });
}

/** Truncates the last file after its first frame. That was once its real state, so it is undetectable. */
function expectEarlier({ files, truth, last }: Written, size: number): void {
  const cut = new Map(files).set(last, files.get(last)!.subarray(0, size));
  recover(cut, sameTruth(truth, 0));
}

/** No durable record is lost silently; only the last frame can be mistaken for a torn write. */
function expectNoticed(all: Written, file: string, change: (content: Uint8Array) => Uint8Array, at: number) {
  const { files, truth, last, lastFrameAt } = all;
  const damaged = new Map(files).set(file, change(files.get(file)!.slice()));
  if (file === last && at >= lastFrameAt) {
    const size = damaged.get(file)!.length;
    expect(recover(damaged, sameTruth(truth, truth.durable - 1))).toBe(size - lastFrameAt);
  } else expect(() => recover(damaged, sameTruth(truth, truth.durable))).toThrow(CorruptFileError);
}

describe('damage', () => {
  const all = written();
  const { files, truth } = all;
  const full = [...files].filter(([, content]) => content.length > 0);

  it('is not reported for intact files', () => {
    expect(recover(files, truth)).toBe(0);
    expect(full.length).toBeGreaterThan(3);
  });

  it('of any byte is detected', () => {
    for (const [file, content] of full)
      for (let at = 0; at < content.length; at++)
        expectNoticed(
          all,
          file,
          (bytes) => Object.assign(bytes, { [at]: bytes[at]! ^ (1 + (at % 255)) }),
          at,
        );
  });

  it('by truncation is detected at any offset', () => {
    const { last, firstFrameEnd } = all;
    for (const [file, content] of full)
      for (let size = 0; size < content.length; size++)
        if (file === last && size >= firstFrameEnd) expectEarlier(all, size);
        else expectNoticed(all, file, (bytes) => bytes.subarray(0, size), size);
  });

  it('by a missing file is detected, including the last one', () => {
    for (const file of files.keys()) {
      const rest = new Map(files);
      rest.delete(file);
      expect(() => recover(rest, truth)).toThrow(/log-00000\d is missing: its records were durable/);
    }
  });

  it("by another node's files is detected", () => {
    expect(() => recover(files, truth, 'n2')).toThrow(/log-000002 belongs to n1\/log, and this is n2\/log/);
    const other = written('word').files;
    const mixed = new Map(files).set('log-000004', other.get('log-000004')!);
    expect(() => recover(mixed, truth)).toThrow(/log-000004 follows record \d+, but before it is record/);
    const misnamed = new Map(files).set('log-000004', files.get('log-000003')!);
    expect(() => recover(misnamed, truth)).toThrow(/log-000004 is damaged at its beginning/);
  });
});
