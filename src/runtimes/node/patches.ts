/** Temporary changes to the properties of real objects. */
export class Patches {
  readonly #undo: (() => void)[] = [];

  set(holder: object, name: string, value: unknown): void {
    this.define(holder, name, { value, writable: true });
  }

  define(holder: object, name: string, descriptor: PropertyDescriptor): void {
    const before = Object.getOwnPropertyDescriptor(holder, name);
    const enumerable = before?.enumerable ?? false;
    Object.defineProperty(holder, name, { ...descriptor, enumerable, configurable: true });
    this.#undo.push(() =>
      before === undefined
        ? Reflect.deleteProperty(holder, name)
        : Reflect.defineProperty(holder, name, before),
    );
  }

  restore(): void {
    for (const undo of this.#undo.splice(0).reverse()) undo();
  }
}
