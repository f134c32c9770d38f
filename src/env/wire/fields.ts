/**
 * Codec combinators: a record is its fields in order, and a union is a tag and one of several records. They
 * suit per-batch messages; a per-operation one may deserve a hand-written codec.
 */
import type { Codec } from './codec.ts';
import { MalformedError, type Reader } from './reader.ts';
import type { Writer } from './writer.ts';

/** An integer from 0 to 2^53 - 1. */
export const uint: Codec<number> = {
  encode: (value, to) => void to.varint(value),
  decode: (from) => from.varint(),
};
/** A 64-bit floating-point number. */
export const float: Codec<number> = {
  encode: (value, to) => void to.f64(value),
  decode: (from) => from.f64(),
};
/** A signed 32-bit integer. */
export const word: Codec<number> = {
  encode: (value, to) => void to.u32(value),
  decode: (from) => from.u32() | 0,
};
/** True or false. */
export const flag: Codec<boolean> = {
  encode: (value, to) => void to.bool(value),
  decode: (from) => from.bool(),
};
/** A string, prefixed with its length. */
export const text: Codec<string> = {
  encode: (value, to) => void to.string(value),
  decode: (from) => from.string(),
};
/** Bytes, prefixed with their length; copied when they are read. */
export const bytes: Codec<Uint8Array> = {
  encode: (value, to) => void to.bytes(value),
  decode: (from) => from.bytes(),
};

/** A nullable value. */
export function orNull<T>(codec: Codec<T>): Codec<T | null> {
  return {
    encode(value, to) {
      to.bool(value !== null);
      if (value !== null) codec.encode(value, to);
    },
    decode: (from) => (from.bool() ? codec.decode(from) : null),
  };
}

/** One of a few strings, as one byte. */
export function oneOf<T extends string>(words: readonly T[]): Codec<T> {
  return {
    encode: (value, to) => void to.u8(words.indexOf(value)),
    decode(from) {
      const word = words[from.u8()];
      if (word === undefined)
        throw new MalformedError(`no word of ${words.join(', ')} at ${from.offset - 1}`);
      return word;
    },
  };
}

/** A counted list. */
export function list<T>(item: Codec<T>): Codec<readonly T[]> {
  return {
    encode(items, to) {
      to.varint(items.length);
      for (let i = 0; i < items.length; i++) item.encode(items[i]!, to);
    },
    decode(from) {
      const count = from.varint();
      // Each item takes at least a byte, so a false count cannot cause a large allocation.
      if (count > from.remaining) throw new MalformedError(`${count} items in ${from.remaining} bytes`);
      // Pushing would reserve room for many more items than most lists have.
      const items = new Array<T>(count);
      for (let i = 0; i < count; i++) items[i] = item.decode(from);
      return items;
    },
  };
}

type Fields<T> = { readonly [Name in keyof T]: Codec<T[Name]> };

/** Under this key, the codec of a record has its fields. */
const FIELDS = Symbol('fields');

/**
 * An object with fixed fields. Fields are encoded in the order given, without names. Each record gets its own
 * generated code, built only from these names, because a shared loop would do a hash lookup per field.
 */
export function record<T extends object>(fields: Fields<T>): Codec<T> {
  return Object.assign(generated(fields), { [FIELDS]: fields });
}

/** With `kind`, decoded records have that field too, although it is not encoded. */
function generated<T extends object>(fields: Fields<T>, kind?: string): Codec<T> {
  const names = Object.keys(fields).map((name) => JSON.stringify(name));
  const writes = names.map((name, i) => `codec${i}.encode(value[${name}], to);`).join(' ');
  const reads = names.map((name, i) => `${name}: codec${i}.decode(from)`);
  if (kind !== undefined) reads.push(`kind: ${JSON.stringify(kind)}`);
  const body = `return { encode(value, to) { ${writes} }, decode(from) { return { ${reads.join(', ')} }; } };`;
  return new Function(...names.map((_, i) => `codec${i}`), body)(...Object.values(fields)) as Codec<T>;
}

type Kinds<T extends { readonly kind: string }> = {
  readonly [Kind in T['kind']]: Codec<Omit<Extract<T, { readonly kind: Kind }>, 'kind'>>;
};

/** A union of records, discriminated by `kind`. */
export function union<T extends { readonly kind: string }>(kinds: Kinds<T>): Codec<T> {
  const names = Object.keys(kinds) as T['kind'][];
  const codecs = (Object.values(kinds) as Codec<object>[]).map((codec, tag) => withKind(codec, names[tag]!));
  const tags = new Map(names.map((name, tag) => [name, tag]));
  return {
    encode(value: T, to: Writer) {
      const tag = tags.get(value.kind)!;
      codecs[tag]!.encode(value, to.u8(tag));
    },
    decode(from: Reader) {
      const tag = from.u8();
      const codec = codecs[tag];
      if (codec === undefined) throw new MalformedError(`unknown tag ${tag} at ${from.offset - 1}`);
      return codec.decode(from) as T;
    },
  };
}

/** A record is generated again, because adding a field to a finished object takes a second allocation. */
function withKind(
  codec: Codec<object> & { readonly [FIELDS]?: Fields<object> },
  kind: string,
): Codec<object> {
  const fields = codec[FIELDS];
  if (fields !== undefined) return generated(fields, kind);
  return {
    encode: (value, to) => codec.encode(value, to),
    decode(from) {
      const value = codec.decode(from) as { kind: string };
      value.kind = kind;
      return value;
    },
  };
}
