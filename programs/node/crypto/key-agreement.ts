/** Gives the `DiffieHellman` and `ECDH` objects seeded primes and private keys. OpenSSL computes everything else. */
import { orderOf } from './curves.ts';
import { bitLength, bytesOf, integerOf } from './integers.ts';
import { native, type AgreementHandle } from './native.ts';
import { diffieHellmanPrime } from './primes.ts';
import { randomBelow, type RandomSource } from './random.ts';

/** Whether OpenSSL would generate a prime for these arguments instead of rejecting them. */
export const needsPrime = (bits: unknown, generator: unknown): bits is number =>
  typeof bits === 'number' && bits >= 512 && bits <= 10_000 && typeof generator === 'number' && generator > 1;

/** Returns a private exponent. Like OpenSSL's for the standard groups, it is much shorter than the prime. */
export const randomExponent = (source: RandomSource, prime: bigint): bigint =>
  randomBelow(source, 1n << BigInt(Math.max(1, Math.min(bitLength(prime) - 2, 224))));

function hasPrivateKey(handle: AgreementHandle): boolean {
  try {
    handle.getPrivateKey();
    return true;
  } catch {
    return false;
  }
}

export function agreementClasses(source: RandomSource): object {
  class DiffieHellman extends native().DiffieHellman {
    constructor(prime: unknown, generator: unknown) {
      const isNeeded = needsPrime(prime, generator);
      super(isNeeded ? bytesOf(diffieHellmanPrime(source, prime, generator as number)) : prime, generator);
    }

    override generateKeys(): Buffer | undefined {
      if (!hasPrivateKey(this)) this.setPrivateKey(bytesOf(randomExponent(source, integerOf(this.getPrime()))));
      return super.generateKeys();
    }
  }

  /** The native class for groups cannot take a private key. */
  class DiffieHellmanGroup extends DiffieHellman {
    constructor(name: unknown) {
      const group = new (native().DiffieHellmanGroup)(name);
      super(group.getPrime(), group.getGenerator());
    }
  }

  class ECDH extends native().ECDH {
    readonly #curve: string;

    constructor(curve: string) {
      super(curve);
      this.#curve = curve;
    }

    override generateKeys(): undefined {
      this.setPrivateKey(bytesOf(randomBelow(source, orderOf(this.#curve))));
    }
  }

  return { DiffieHellman, DiffieHellmanGroup, ECDH };
}
