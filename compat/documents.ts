/** `orrery/models/documents` is the deprecated path of `orrery/design`. */
export * from '../design/index.ts';
