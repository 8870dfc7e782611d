/** The placeholders that keep a bundle the same in any folder and process. `DataFiles.serve` replaces them. */

export const READER = 'orrery-reader:';
export const PATH = 'orrery-path:';
export const URL_OF = 'orrery-url:';

/** The name of the global symbol under which a loading bundle finds its functions. */
export const REGISTRY = 'orrery.dataFiles';

/**
 * Declares the variable `name` with the functions of the bundle's `DataFiles`, which are there only while it loads. The import
 * keeps the scenario out of HTML reports, which cannot read files.
 */
export const declareFiles = (name: string): string =>
  `import 'node:path'; const ${name} = globalThis[Symbol.for('${REGISTRY}')].get(${JSON.stringify(READER)});`;

/** The variable through which packages use those functions, also in a `require` that runs later. */
export const FILES = 'orrery$files';
