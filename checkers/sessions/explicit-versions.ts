/**
 * Version numbers that the store returns with its values, as `{value, version}`. They give a key's version
 * order, so less has to be inferred. Within a key, values and numbers must correspond one to one.
 */
import type { Unwrapping } from '../lib/weak-isolation/matches-invocation.ts';
import type { Versions } from '../lib/weak-isolation/versions.ts';

interface Explicit {
  readonly value: unknown;
  readonly version: number;
}

function isExplicit(value: unknown): value is Explicit {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  const { version } = value as Partial<Explicit>;
  return typeof version === 'number' && 'value' in value && Object.keys(value).length === 2;
}

export class ExplicitVersions implements Unwrapping {
  /** By version: its number. */
  readonly #numbers = new Map<number, number>();
  /** By version: the invocation of the first operation that reported its number. */
  readonly #reportedBy = new Map<number, number>();
  /** A version with two numbers. */
  #twice: { readonly version: number; readonly numbers: readonly [number, number] } | undefined;

  plain(value: unknown): unknown {
    return isExplicit(value) ? value.value : value;
  }

  note(version: number, value: unknown, operation: number): void {
    if (!isExplicit(value)) return;
    const known = this.#numbers.get(version);
    if (known !== undefined && known !== value.version)
      this.#twice ??= { version, numbers: [known, value.version] };
    this.#numbers.set(version, value.version);
    if (known === undefined) this.#reportedBy.set(version, operation);
  }

  numberOf(version: number): number | undefined {
    return this.#numbers.get(version);
  }

  /** Invocation index of the operation that reported the number. */
  reportedBy(version: number): number {
    return this.#reportedBy.get(version)!;
  }

  /** Each key's numbered versions in order, or the reason why the numbers are unusable. */
  inOrder(versions: Versions): number[][] | { readonly rejection: string } {
    if (this.#twice !== undefined) {
      const { version, numbers } = this.#twice;
      return {
        rejection: `${versions.text(version)} comes with version ${numbers[0]} and with version ${numbers[1]}`,
      };
    }
    const byKey = new Map<number, number[]>();
    for (const version of this.#numbers.keys()) {
      if (versions.isInitial(version)) continue;
      const key = versions.keyOf(version);
      const list = byKey.get(key);
      if (list === undefined) byKey.set(key, [version]);
      else list.push(version);
    }
    const lists = [...byKey.values()];
    for (const list of lists) {
      list.sort((a, b) => this.#numbers.get(a)! - this.#numbers.get(b)!);
      const at = list.findIndex(
        (each, i) => i > 0 && this.#numbers.get(list[i - 1]!) === this.#numbers.get(each),
      );
      if (at < 0) continue;
      const [a, b] = [versions.text(list[at - 1]!), versions.text(list[at]!)];
      return { rejection: `${a} and ${b} both come with version ${this.#numbers.get(list[at]!)}` };
    }
    return lists;
  }
}
