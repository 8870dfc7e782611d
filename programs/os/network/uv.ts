/** Provides libuv's error numbers. */
import { getSystemErrorMap } from 'node:util';

const NUMBERS = new Map([...getSystemErrorMap()].map(([number, [name]]) => [name, number]));

/** Returns the negative number of an error, such as `ECONNRESET`. */
export const uv = (name: `E${Uppercase<string>}`): number => NUMBERS.get(name) as number;
