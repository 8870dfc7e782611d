/** The calls for a program's arguments, environment variables and random bytes. */
import { basename } from 'node:path';
import type { Program } from '../os/base/program.ts';
import { defaultEnvOf } from '../os/base/system.ts';
import type { Call, WasiContext } from './descriptor.ts';
import type { Memory } from './memory.ts';

function stringCalls(memory: Memory, name: string, strings: readonly string[]): Readonly<Record<string, Call>> {
  const encoded = strings.map((text) => Buffer.from(`${text.split('\0', 1)[0]}\0`));
  const size = encoded.reduce((sum, { length }) => sum + length, 0);
  return {
    [`${name}_sizes_get`]: (count: number, total: number) =>
      memory.setU32(count, encoded.length) || memory.setU32(total, size),
    [`${name}_get`]: (pointers: number, start: number) => {
      let at = memory.check(start, size);
      for (const [i, bytes] of encoded.entries()) {
        memory.setU32(pointers + 4 * i, at);
        at += bytes.copy(memory.bytes, at);
      }
      return 0;
    },
  };
}

export function environmentCalls({ memory, machine }: WasiContext, program: Program): Readonly<Record<string, Call>> {
  // WASI has no working directory, so Go takes it from PWD.
  const env = { ...defaultEnvOf(machine.name), ...program.env, PWD: program.cwd };
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  return {
    ...stringCalls(memory, 'args', [basename(program.wasi?.origin ?? program.main), ...program.args]),
    ...stringCalls(memory, 'environ', variables),
    random_get(start: number, length: number) {
      const from = memory.check(start, length);
      const { bytes } = memory;
      for (let at = from; at < from + (length >>> 0); at++) bytes[at] = machine.random() * 256;
      return 0;
    },
  };
}
