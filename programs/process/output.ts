/** A thread's `process.stdout` and `process.stderr`. */
import { Writable } from 'node:stream';

export type Output = Writable;

export function makeOutput(fd: number, print: (text: string) => void): Output {
  const write = (chunk: string | Uint8Array, _encoding: string, done: () => void): void => {
    print(typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString());
    done();
  };
  return Object.assign(new Writable({ decodeStrings: false, write }), { fd, isTTY: false, _isStdio: true });
}
