/**
 * Makes `instanceof` work across multiple copies of Orrery in one process.
 *
 * A process can load the engine twice: a scenario file bundles its own copy, the package is installed in two places, or
 * a test runner reloads modules. An error from one copy is then not an instance of the other copy's class. To fix this,
 * the prototype carries a registered symbol that is the same in every copy, and `instanceof` looks for it when the
 * ordinary test fails.
 */

const isOrdinaryInstance = Function.prototype[Symbol.hasInstance];

/**
 * Makes `instanceof` accept instances of the class with this name from any copy of Orrery. Call it in a static block of
 * the class. A negative test is several times slower than usual, so use it for errors and not on hot paths.
 */
export function recognisable(type: abstract new (...args: never[]) => object, name: string): void {
  const brand = Symbol.for(`orrery.${name}`);
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      if (isOrdinaryInstance.call(this, value)) return true;
      // Subclasses inherit this function, but an instance of the base class is not an instance of a subclass.
      return (
        this === type &&
        typeof value === 'object' &&
        value !== null &&
        (value as Record<symbol, unknown>)[brand] === true
      );
    },
  });
}
