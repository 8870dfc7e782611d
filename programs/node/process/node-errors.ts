/** Creates errors and validates arguments as Node does. */
import { sharedModule } from '../realm/turn.ts';
import { uv } from '../../os/base/linux.ts';

type Codes = Readonly<Record<string, new (...args: unknown[]) => Error>>;

/** Creates the error that has this code, such as `ERR_INVALID_ARG_TYPE`. */
export function nodeError(code: string, ...args: readonly unknown[]): Error {
  const { codes } = sharedModule('internal/errors') as { readonly codes: Codes };
  return new (codes[code] as Codes[string])(...args);
}

/** Creates the error of a failed system call. */
export const systemError = (code: string, syscall: string, message: string, details: object = {}): Error =>
  Object.assign(new Error(message), { errno: uv(code), code, syscall }, details);

export function validate(type: 'Boolean' | 'Function' | 'Integer' | 'String', value: unknown, name: string): void {
  const validators = sharedModule('internal/validators') as Record<string, (value: unknown, name: string) => void>;
  validators[`validate${type}`]?.(value, name);
}
