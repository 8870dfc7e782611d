/** Provides libuv's error numbers. */
import { bindingOf } from '../realm/internals.ts';

let numbers: Readonly<Record<string, number>> | undefined;

/** Returns the negative number of an error, such as `ECONNRESET`. */
export const uv = (name: `E${Uppercase<string>}`): number =>
  (numbers ??= bindingOf<Readonly<Record<string, number>>>('uv'))[`UV_${name}`] as number;
