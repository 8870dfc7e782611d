/** Exports encrypted private keys with a seeded salt and IV. OpenSSL's own export provides the structure. */
import { createCipheriv, getCipherInfo, pbkdf2Sync } from 'node:crypto';
import { readElement } from '../../os/tls/der.ts';
import { currentMachine } from '../realm/turn.ts';
import { refusal } from '../runtime/unsupported.ts';
import { child, integerAt } from './key-fields.ts';
import { viewOf } from './integers.ts';
import { importPrivateKey, native, type KeyHandle } from './native.ts';
import { randomBytes, type RandomSource } from './random.ts';
import { digestOf } from './rsa-padding.ts';
import { asHost } from '../../os/base/as-host.ts';

interface Encryption {
  readonly source: RandomSource;
  readonly cipher: string;
  readonly passphrase: Buffer;
  /** The unencrypted key in DER. */
  readonly plain: Buffer;
}

function encrypt({ cipher, plain }: Encryption, key: Buffer, iv: Buffer): Buffer {
  const state = createCipheriv(cipher, key, iv);
  return Buffer.concat([state.update(plain), state.final()]);
}

/** Encrypts a PKCS #8 key again, in place. It uses PBES2 of RFC 8018. */
function reencryptPkcs8(encryption: Encryption, der: Buffer): Buffer {
  const { source, cipher, passphrase } = encryption;
  const { keyLength = 0, ivLength = 0 } = getCipherInfo(cipher) ?? {};
  const info = readElement(der);
  const derivation = child(info, 0, 1, 0, 1);
  const scheme = child(info, 0, 1, 1).body;
  const salt = child(derivation, 0).body;
  const iv = scheme.subarray(scheme.length - ivLength);
  for (const bytes of [salt, iv]) bytes.set(randomBytes(source, bytes.length));
  const key = asHost(() => pbkdf2Sync(passphrase, salt, Number(integerAt(derivation, 1)), keyLength, 'sha256'));
  child(info, 1).body.set(encrypt(encryption, key, iv));
  return der;
}

const PEM_BODY = /(?<=\n)(?:[\w+/=]+\n)+(?=-----END)/;
const PEM_IV = /(?<=DEK-Info: .*,)[0-9A-F]+/;

const withBody = (pem: string, body: Buffer): string =>
  pem.replace(PEM_BODY, body.toString('base64').replace(/.{1,64}/g, '$&\n'));

/** Encrypts a PKCS #1 or SEC 1 key again. Its key derivation is OpenSSL's EVP_BytesToKey with MD5. */
function reencryptTraditional(encryption: Encryption, pem: string): string {
  const { keyLength = 0, ivLength = 0 } = getCipherInfo(encryption.cipher) ?? {};
  const iv = randomBytes(encryption.source, ivLength);
  let key = Buffer.alloc(0);
  while (key.length < keyLength)
    key = Buffer.concat([key, digestOf('md5', key.subarray(-16), encryption.passphrase, iv.subarray(0, 8))]);
  const body = encrypt(encryption, key.subarray(0, keyLength), iv);
  return withBody(pem.replace(PEM_IV, iv.toString('hex').toUpperCase()), body);
}

function reencrypt(encryption: Encryption, key: KeyHandle, exported: Buffer | string): Buffer | string {
  if (typeof exported === 'string') {
    if (PEM_IV.test(exported)) return reencryptTraditional(encryption, exported);
    const der = Buffer.from(PEM_BODY.exec(exported)?.[0] ?? '', 'base64');
    return withBody(exported, reencrypt(encryption, key, der) as Buffer);
  }
  try {
    const der = reencryptPkcs8(encryption, exported);
    if (importPrivateKey(der, native().kKeyEncodingPKCS8, encryption.passphrase).equals(key)) return der;
  } catch {
    // Some ciphers have parameters besides an IV.
  }
  throw refusal(`exporting a key with the cipher ${encryption.cipher}`, "use the cipher 'aes-256-cbc'");
}

let isInstalled = false;

/** All machines share the key classes with the host, so the replacement asks which machine is running. */
export function seedKeyExports(): void {
  if (isInstalled) return;
  isInstalled = true;
  const { prototype } = native().KeyObjectHandle;
  const original = prototype.export;
  prototype.export = function (this: KeyHandle, ...args) {
    const [, type, cipher, passphrase] = args;
    const exported = original.apply(this, args);
    const source = currentMachine();
    if (source === undefined || typeof cipher !== 'string' || passphrase === undefined) return exported;
    const plain = original.call(this, native().kKeyFormatDER, type, undefined, undefined) as Buffer;
    return reencrypt({ source, cipher, passphrase: viewOf(passphrase), plain }, this, exported);
  };
}
