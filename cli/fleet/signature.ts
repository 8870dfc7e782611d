/**
 * Encodes fleet messages as compressed JSON with an HMAC signature. A signature is bound to one context, so a result
 * cannot be replayed for another task. A client with write access to the broker but without the secret can neither
 * submit tasks nor forge results.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';

/** The maximum size of a decompressed message, in bytes. */
const LARGEST = 2 ** 29;

export class Signer {
  private readonly secret: string;

  constructor(secret: string) {
    this.secret = secret;
  }

  close(place: string, value: unknown): string {
    const text = gzipSync(JSON.stringify(value), { level: 1 }).toString('base64');
    return `${this.signature(place, text)}.${text}`;
  }

  /**
   * Verifies and decodes a message. Returns undefined if it is corrupt, or was signed with another secret or for
   * another context.
   */
  open(place: string, sealed: unknown): unknown {
    if (typeof sealed !== 'string') return undefined;
    const end = sealed.indexOf('.');
    const text = sealed.slice(end + 1);
    const [given, right] = [sealed.slice(0, Math.max(0, end)), this.signature(place, text)].map((one) =>
      Buffer.from(one),
    );
    if (given?.length !== right?.length || !timingSafeEqual(given as Buffer, right as Buffer)) return undefined;
    return JSON.parse(gunzipSync(Buffer.from(text, 'base64'), { maxOutputLength: LARGEST }).toString()) as unknown;
  }

  private signature(place: string, text: string): string {
    return createHmac('sha256', `orrery ${this.secret}`).update(`${place}\n${text}`).digest('base64url');
  }
}
