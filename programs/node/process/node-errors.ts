/** Creates errors and validates arguments as Node does. */
import { bindingOf } from '../realm/internals.ts';
import { sharedModule } from '../realm/turn.ts';

type Codes = Readonly<Record<string, new (...args: unknown[]) => Error>>;

/** Creates the error that has this code, such as `ERR_INVALID_ARG_TYPE`. */
export function nodeError(code: string, ...args: readonly unknown[]): Error {
  const { codes } = sharedModule('internal/errors') as { readonly codes: Codes };
  return new (codes[code] as Codes[string])(...args);
}

/** Returns libuv's negative number for an error, such as `ESRCH`. */
export const errno = (code: string): number =>
  bindingOf<Readonly<Record<string, number>>>('uv')[`UV_${code}`] as number;

/** Creates the error of a failed system call. */
export const systemError = (code: string, syscall: string, message: string, details: object = {}): Error =>
  Object.assign(new Error(message), { errno: errno(code), code, syscall }, details);

export function validate(type: 'Boolean' | 'Integer' | 'String', value: unknown, name: string): void {
  const validators = sharedModule('internal/validators') as Record<string, (value: unknown, name: string) => void>;
  validators[`validate${type}`]?.(value, name);
}
