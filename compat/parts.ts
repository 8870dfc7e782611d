/** `orrery/models/parts` is the deprecated path of `orrery/models/base`. */
export * from '../models/base/index.ts';
