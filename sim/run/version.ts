/**
 * The engine's version, which every result and repro includes. A test keeps it equal to the version in package.json.
 */
export const VERSION = '0.10.0';
