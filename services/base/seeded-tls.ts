/**
 * A minimal TLS 1.3 server (RFC 8446) for Go clients. They cannot read the stand-ins that Node's TLS sends, and OpenSSL's
 * real records differ in every run. These records depend only on the client's, so they offer no secrecy.
 * It has X25519, Ed25519 and AES-128-GCM, and no resumption, client certificates or ALPN.
 */
import * as crypto from 'node:crypto';
import { clientHelloIn, EXTENSION, uint16At } from '../../programs/node/tls/client-hello.ts';
import { testAuthority } from '../../programs/os/tls/authority.ts';
import { clearOpenSslErrors } from '../../programs/os/tls/openssl-errors.ts';
import { HEADER, OVERHEAD, TYPE } from '../../programs/os/tls/record-layout.ts';

const ALERT = 21;
const SERVER_NAME = 0;
const X25519 = 29;
const TAG_SIZE = 16;
const MAX_CLEARTEXT = 16_384;
const MESSAGE = { serverHello: 2, extensions: 8, certificate: 11, verify: 15, finished: 20 } as const;

const hex = (digits: string): Buffer => Buffer.from(digits, 'hex');
const join = (...parts: readonly Buffer[]): Buffer => Buffer.concat(parts);
const hash = (...parts: readonly Buffer[]): Buffer =>
  crypto
    .createHash('sha256')
    .update(join(...parts))
    .digest();
const hmac = (key: Buffer, data: Buffer): Buffer => crypto.createHmac('sha256', key).update(data).digest();
const integer = (size: number, value: number): Buffer => hex(value.toString(16).padStart(2 * size, '0'));
const vector = (size: number, data: Buffer): Buffer => join(integer(size, data.length), data);
const message = (type: number, ...parts: readonly Buffer[]): Buffer =>
  join(integer(1, type), vector(3, join(...parts)));
const header = (type: number, size: number): Buffer => join(Buffer.of(type, 3, 3), integer(2, size));

/** HKDF-Expand-Label, for at most one block. */
const expand = (secret: Buffer, label: string, context: Buffer = join(), size = 32): Buffer =>
  hmac(
    secret,
    join(integer(2, size), vector(1, Buffer.from(`tls13 ${label}`)), vector(1, context), hex('01')),
  ).subarray(0, size);

/** Returns a constant key. `oid` is the last byte of the curve's identifier. */
const keyOn = (oid: string): crypto.KeyObject =>
  crypto.createPrivateKey({
    key: join(hex(`302e020100300506032b65${oid}04220420`), hash()),
    format: 'der',
    type: 'pkcs8',
  });

/** The record protection of one direction. */
class Protection {
  private readonly key: Buffer;
  private readonly iv: Buffer;
  private sequence = 0;

  constructor(secret: Buffer) {
    this.key = expand(secret, 'key', join(), 16);
    this.iv = expand(secret, 'iv', join(), 12);
  }

  seal(type: number, data: Buffer): Buffer {
    const head = header(TYPE.data, data.length + OVERHEAD);
    const cipher = crypto.createCipheriv('aes-128-gcm', this.key, this.nonce()).setAAD(head);
    return join(head, cipher.update(join(data, Buffer.of(type))), cipher.final(), cipher.getAuthTag());
  }

  open(record: Buffer): { readonly type: number | undefined; readonly data: Buffer } {
    const cipher = crypto.createDecipheriv('aes-128-gcm', this.key, this.nonce());
    cipher.setAAD(record.subarray(0, HEADER)).setAuthTag(record.subarray(-TAG_SIZE));
    const padded = join(cipher.update(record.subarray(HEADER, -TAG_SIZE)), cipher.final());
    const end = padded.findLastIndex((byte) => byte !== 0);
    return { type: padded[end], data: padded.subarray(0, end) };
  }

  private nonce(): Uint8Array {
    return integer(12, this.sequence++).map((byte, i) => byte ^ (this.iv[i] as number));
  }
}

function keyShareIn(shares: string): crypto.KeyObject | undefined {
  for (let at = 2; at < shares.length; at += 4 + uint16At(shares, at + 2)) {
    if (uint16At(shares, at) !== X25519) continue;
    const x = Buffer.from(shares.slice(at + 4, at + 36), 'latin1').toString('base64url');
    return crypto.createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'X25519', x } });
  }
  return undefined;
}

/** Appends the messages that follow the ServerHello to the transcript. */
function authenticate(transcript: Buffer[], names: readonly string[], secret: Buffer): void {
  const key = keyOn('70');
  const { cert } = testAuthority().issue(names, { key: key.export({ format: 'pem', type: 'pkcs8' }) as string });
  const der = Buffer.from(cert.replace(/-----.*-----/g, ''), 'base64');
  transcript.push(message(MESSAGE.extensions, hex('0000')));
  transcript.push(message(MESSAGE.certificate, hex('00'), vector(3, join(vector(3, der), hex('0000')))));
  const signed = join(Buffer.from(`${' '.repeat(64)}TLS 1.3, server CertificateVerify\0`), hash(...transcript));
  transcript.push(message(MESSAGE.verify, hex('0807'), vector(2, crypto.sign(null, signed, key))));
  transcript.push(message(MESSAGE.finished, hmac(expand(secret, 'finished'), hash(...transcript))));
}

export interface SeededSession {
  /** The server's part of the handshake. */
  readonly flight: Buffer;
  /** Returns the cleartext of one record, or null after an alert. It throws if the record is damaged. */
  read(record: Buffer): Buffer | null;
  write(cleartext: Buffer): Buffer;
  /** Returns the alert `close_notify`. */
  close(): Buffer;
}

/** Responds to a ClientHello. Returns undefined unless it offers TLS 1.3 with X25519. */
export function seededSession(
  first: Buffer,
  namesFor: (serverName: string) => readonly string[],
): SeededSession | undefined {
  clearOpenSslErrors();
  const hello = clientHelloIn(first);
  const publicKey = keyShareIn(hello?.extensions.get(EXTENSION.keyShare) ?? '');
  if (hello === undefined || publicKey === undefined) return undefined;
  const privateKey = keyOn('6e');
  const share = Buffer.from(privateKey.export({ format: 'jwk' }).x as string, 'base64url');
  const suite = hex('130100');
  const version = hex('002b00020304');
  const keyShare = hex('00330024001d0020');
  const sessionId = vector(1, Buffer.from(hello.sessionId, 'latin1'));
  const reply = message(
    MESSAGE.serverHello,
    hex('0303'),
    hash(first),
    sessionId,
    suite,
    vector(2, join(version, keyShare, share)),
  );
  const transcript = [first.subarray(HEADER), reply];
  const derive = (secret: Buffer, label: string): Buffer => expand(secret, `${label} traffic`, hash(...transcript));
  const zeros = Buffer.alloc(32);
  const handshake = hmac(
    expand(hmac(zeros, zeros), 'derived', hash()),
    crypto.diffieHellman({ privateKey, publicKey }),
  );
  const own = derive(handshake, 's hs');
  let incoming = new Protection(derive(handshake, 'c hs'));
  authenticate(transcript, namesFor(hello.extensions.get(SERVER_NAME)?.slice(5) ?? ''), own);
  const master = hmac(expand(handshake, 'derived', hash()), zeros);
  const outgoing = new Protection(derive(master, 's ap'));
  return {
    flight: join(
      header(TYPE.handshake, reply.length),
      reply,
      new Protection(own).seal(TYPE.handshake, join(...transcript.slice(2))),
    ),
    read(record) {
      if (record[0] !== TYPE.data) return record[0] === ALERT ? null : join();
      const { type, data } = incoming.open(record);
      // The client's only further handshake message is Finished.
      if (type === TYPE.handshake) incoming = new Protection(derive(master, 'c ap'));
      return type === ALERT ? null : type === TYPE.data ? data : join();
    },
    write(cleartext) {
      const records: Buffer[] = [];
      for (let at = 0; at < cleartext.length; at += MAX_CLEARTEXT)
        records.push(outgoing.seal(TYPE.data, cleartext.subarray(at, at + MAX_CLEARTEXT)));
      return Buffer.concat(records);
    },
    close: () => outgoing.seal(ALERT, hex('0100')),
  };
}
