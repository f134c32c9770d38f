import { describe, expect, it } from 'vitest';
import { CorruptFileError } from './corrupt-file.ts';
import { CheckpointProgram, ExpectedCheckpoint } from './testing/checkpoint-program.ts';
import { Machine } from './testing/machine.ts';

/** A full checkpoint and a delta. */
function written(prefix = 'text'): {
  readonly files: ReadonlyMap<string, Uint8Array>;
  readonly kept: ExpectedCheckpoint;
} {
  const machine = new Machine(1);
  const kept = new ExpectedCheckpoint();
  const program = new CheckpointProgram(machine.boot(), kept);
  machine.settle();
  for (const count of [20, 8]) {
    for (let i = 0; i < count; i++) program.texts.push(`${prefix} ${i}`);
    program.save();
    machine.settle();
  }
  expect(program.captures).toEqual({ full: 1, partial: 1 });
  return { files: machine.files(), kept };
}

function load(files: ReadonlyMap<string, Uint8Array>, { texts, possible }: ExpectedCheckpoint): void {
  const machine = Machine.of(files);
  const program = new CheckpointProgram(
    machine.boot(),
    Object.assign(new ExpectedCheckpoint(), { texts, possible }),
  );
  machine.settle();
  expect(program.isReady).toBe(true);
}

describe('checkpoint corruption', () => {
  const { files, kept } = written();

  function expectNoticed(file: string, content: Uint8Array): void {
    expect(() => load(new Map(files).set(file, content), kept)).toThrow(CorruptFileError);
  }

  it('is not reported for intact files', () => {
    load(files, kept);
  });

  it('of any byte is detected', () => {
    for (const [file, content] of files)
      for (let at = 0; at < content.length; at++)
        expectNoticed(file, Object.assign(content.slice(), { [at]: content[at]! ^ (1 + (at % 255)) }));
  });

  it('by truncation is detected at any offset', () => {
    for (const [file, content] of files)
      for (let size = 0; size < content.length; size++) expectNoticed(file, content.subarray(0, size));
  });

  it('by a missing file is detected', () => {
    const without = (lost: string) => new Map([...files].filter(([file]) => file !== lost));
    expect(() => load(without('state-000001'), kept)).toThrow(/state-000001 is missing/);
    expect(() => load(without('state-manifest'), kept)).toThrow(
      /state-manifest is missing, but state-000001/,
    );
  });

  it('by a stale file is detected', () => {
    const other = written('word').files.get('state-000001')!;
    expect(other.length).toBe(files.get('state-000001')!.length);
    expect(() => load(new Map(files).set('state-000001', other), kept)).toThrow(/does not have the checksum/);
  });
});
