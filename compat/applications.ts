/** `orrery/models/applications`, with the exports of `orrery/models/products`, which release 0.2.0 offered here. */
export * from '../models/applications/index.ts';
export * from '../models/products/index.ts';
