/** The server's side of one SMTP session (RFC 5321). It accepts any credentials, and any well-formed address. */

export interface Envelope {
  readonly from: string;
  readonly to: string[];
}

/** Receives a complete message as a latin1 string, and returns the reply. */
export type Deliver = (envelope: Envelope, bytes: string) => string;

const OK = '250 2.0.0 OK';
const AUTHENTICATED = '235 2.7.0 Authentication successful';
export const START_TLS = '220 2.0.0 Ready to start TLS';
export const GOODBYE = '221 2.0.0 Bye';

const CHALLENGES: ReadonlyMap<string, readonly string[]> = new Map([
  ['PLAIN', ['']],
  ['LOGIN', ['Username:', 'Password:']],
  ['CRAM-MD5', ['<1@smtp>']],
  ['XOAUTH2', ['']],
]);

const PATH = /^(?:MAIL FROM|RCPT TO): *<((?:"(?:[^"\\]|\\.)*"|[^<>"])*)>(?: |$)/i;
/** Dot-separated words without white space or special characters. SMTPUTF8 allows any character beyond ASCII. */
const DOTTED = String.raw`[^\s\p{Cc}()<>[\]:;@\\,".]+(?:\.[^\s\p{Cc}()<>[\]:;@\\,".]+)*`;
const MAILBOX = new RegExp(String.raw`^(?:${DOTTED}|"(?:[^"\\]|\\.)*")@(?:${DOTTED}|\[[\w.:]+\])$`, 'u');

/** Returns undefined for a malformed address. The sender of a bounce is empty. */
function addressIn(bytes: string): string | undefined {
  const address = PATH.exec(Buffer.from(bytes, 'latin1').toString())?.[1];
  return !address || MAILBOX.test(address) || /^postmaster$/i.test(address) ? address : undefined;
}

export class Dialogue {
  private readonly name: string;
  private readonly isSecure: boolean;
  private readonly offersAuth: boolean;
  private readonly deliver: Deliver;
  private isGreeted = false;
  private envelope: Envelope | undefined;
  /** The lines of the message that is being received. */
  private lines: string[] | undefined;
  /** The remaining replies of an authentication. */
  private login: string[] = [];

  constructor(name: string, isSecure: boolean, offersAuth: boolean, deliver: Deliver) {
    this.name = name;
    this.isSecure = isSecure;
    this.offersAuth = offersAuth;
    this.deliver = deliver;
  }

  /** Returns the reply to a line, if it has one. */
  respond(line: string): string | undefined {
    const { lines, envelope } = this;
    if (lines === undefined) return this.login.shift() ?? this.command(line);
    if (line !== '.') return void lines.push(line.replace(/^\./, ''));
    this.lines = this.envelope = undefined;
    return this.deliver(envelope as Envelope, lines.join('\r\n'));
  }

  private orderMistake(verb: string | undefined): string | undefined {
    if (verb !== 'MAIL' && verb !== 'AUTH') return undefined;
    if (!this.isGreeted) return 'Send EHLO first';
    return this.envelope && 'A mail transaction is in progress';
  }

  private command(line: string): string {
    const [verb, mechanism = '', initial] = line.trim().toUpperCase().split(/ +/);
    const address = addressIn(line);
    this.isGreeted ||= verb === 'EHLO' || verb === 'HELO';
    const mistake = this.orderMistake(verb);
    if (mistake !== undefined) return `503 5.5.1 ${mistake}`;
    switch (verb) {
      case 'EHLO': {
        this.envelope = undefined;
        const offers = [this.name, 'PIPELINING', '8BITMIME', ...(this.isSecure ? [] : ['STARTTLS'])];
        if (this.offersAuth) offers.push(`AUTH ${[...CHALLENGES.keys()].join(' ')}`);
        return `${offers.map((offer) => `250-${offer}\r\n`).join('')}250 SMTPUTF8`;
      }
      case 'HELO':
      case 'RSET':
        this.envelope = undefined;
        return OK;
      case 'STARTTLS':
        return this.isSecure ? '503 5.5.1 TLS is already active' : START_TLS;
      case 'AUTH': {
        const challenges = CHALLENGES.get(mechanism)?.slice(initial === undefined ? 0 : 1);
        if (challenges === undefined) return '504 5.5.4 Unknown authentication mechanism';
        this.login = [...challenges.map((text) => `334 ${Buffer.from(text).toString('base64')}`), AUTHENTICATED];
        return this.login.shift() as string;
      }
      case 'MAIL':
        if (address === undefined) return '501 5.5.4 Expected MAIL FROM:<address>';
        this.envelope = { from: address, to: [] };
        return OK;
      case 'RCPT':
        if (this.envelope === undefined) return '503 5.5.1 Send MAIL first';
        if (!address) return '501 5.5.4 Expected RCPT TO:<address>';
        this.envelope.to.push(address);
        return OK;
      case 'DATA':
        if (!this.envelope?.to.length) return '503 5.5.1 Send RCPT first';
        this.lines = [];
        return '354 End data with <CR><LF>.<CR><LF>';
      case 'NOOP':
        return OK;
      case 'QUIT':
        return GOODBYE;
      default:
        return '502 5.5.1 Command not implemented';
    }
  }
}
