/** The calls with which Go's bcrypt and argon2 use the host's cached hashes. They decline unusual input. */
import { nextSalt, passwordHash } from '../os/passwords/hashing.ts';
import { ERRNO } from './abi.ts';
import type { Call, WasiContext } from './descriptor.ts';

const BCRYPT_KEY = 72;
const BCRYPT_SALT = 16;
const NONE = new Uint8Array();

/** The address and the length of some bytes. */
type Range = [number, number];

export function passwordCalls({ memory, machine }: WasiContext): Readonly<Record<string, Call>> {
  const read = (...range: Range): Uint8Array => new Uint8Array(memory.range(...range));
  const write = (name: string, result: Buffer, ...range: Range): number => {
    const salts =
      name === 'bcrypt' ? ', but its salts are the same in every run, and most new hashes get the lowest cost' : '';
    machine.substituted(`golang.org/x/crypto/${name} runs on a built-in substitute: its hashes are compatible${salts}`);
    result.copy(memory.range(...range));
    return 0;
  };
  return {
    salt: (...out: Range) => write('bcrypt', nextSalt({ machine }), ...out),
    bcrypt(...[key, keySize, salt, saltSize, costFactor, ...out]: [...Range, ...Range, number, ...Range]) {
      if (saltSize !== BCRYPT_SALT) return ERRNO.ENOSYS;
      const password = Buffer.alloc(BCRYPT_KEY, Buffer.concat([read(key, keySize)], keySize + 1));
      return write('bcrypt', passwordHash({ password, salt: read(salt, saltSize), costFactor }), ...out);
    },
    argon2(...args: [...Range, ...Range, 0 | 1 | 2, number, number, number, ...Range]) {
      const [key, keySize, salt, saltSize, type, t, m, p, out, hashLength] = args;
      if (saltSize < 8 || hashLength < 4 || t < 1 || p < 1 || m < 8 * p || m > 2 ** 20) return ERRNO.ENOSYS;
      const bytes = { password: read(key, keySize), salt: read(salt, saltSize), secret: NONE, data: NONE };
      return write('argon2', passwordHash({ type, version: 0x13, ...bytes, m, t, p, hashLength }), out, hashLength);
    },
  };
}
