/** The stages of an operation. The bundler inlines the constants of a module without imports. */
export const NEW = 0;
export const WAITING = 1;
export const SUCCEEDED = 2;
export const FAILED = 3;
export const CANCELLED = 4;
