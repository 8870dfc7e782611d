/** `orrery/models`: all models, and the exports of `orrery/design`, which release 0.2.0 offered here. */
export * from '../models/index.ts';
export * from '../design/index.ts';
