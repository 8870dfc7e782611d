/**
 * What the members of a fleet send each other: compressed JSON with a signature, which holds for one place only (a task's answer is none to another one).
 * Whoever may write to the broker but does not know the fleet's secret can neither give tasks nor answer them.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';

/** Bytes that a text may unpack to. */
const LARGEST = 2 ** 29;

export class Seal {
  private readonly secret: string;

  constructor(secret: string) {
    this.secret = secret;
  }

  close(place: string, value: unknown): string {
    const text = gzipSync(JSON.stringify(value), { level: 1 }).toString('base64');
    return `${this.signature(place, text)}.${text}`;
  }

  /** Undefined: it was not closed with this secret for this place, or has been damaged since. */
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
