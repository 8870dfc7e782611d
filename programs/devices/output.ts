/** A machine's `process.stdout` and `process.stderr`. Output is buffered until a line is complete. */
import { Writable } from 'node:stream';

export interface Output extends Writable {
  /** Prints the incomplete last line. */
  finishLine(): void;
}

export function makeOutput(fd: number, print: (line: string) => void): Output {
  let begun = '';
  const write = (chunk: string | Uint8Array, _encoding: string, done: () => void): void => {
    const lines = (begun + (typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString())).split('\n');
    begun = lines.pop() ?? '';
    for (const line of lines) print(line);
    done();
  };
  const finishLine = (): void => {
    if (begun !== '') print(begun);
    begun = '';
  };
  return Object.assign(new Writable({ decodeStrings: false, write }), { fd, isTTY: false, _isStdio: true, finishLine });
}
