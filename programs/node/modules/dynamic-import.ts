/**
 * Implements `import()` for programs. A module is compiled once for all machines, so the import is routed to the
 * current machine.
 */
import { currentMachine, type RealmMachine } from '../realm/turn.ts';

export type Attributes = Readonly<Record<string, string>>;

/** Links and evaluates a module. `isOfHooks` is true if the importing module belongs to asynchronous module hooks. */
export type Importer = (specifier: string, from: string, attributes: Attributes, isOfHooks: boolean) => Promise<object>;

const importers = new WeakMap<RealmMachine, Importer>();

export const setImporter = (machine: RealmMachine, importer: Importer): void => void importers.set(machine, importer);

/** Returns the `import()` function of the module with the URL `from`. */
export const importFromCurrent =
  (from: string, isOfHooks = false) =>
  (specifier: string, _referrer: unknown, attributes: Attributes): Promise<object> => {
    const machine = currentMachine();
    const importer = machine === undefined ? undefined : importers.get(machine);
    if (importer === undefined) throw new Error(`import(${specifier}) was called outside of a machine`);
    return importer(specifier, from, attributes, isOfHooks);
  };
