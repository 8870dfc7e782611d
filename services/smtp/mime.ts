/** Extracts the subject and the bodies of a message (RFC 2045 to 2047). Bytes are latin1 strings. It accepts any input. */
import { TextDecoder } from 'node:util';
import type { MailMessage } from '../../programs/os/base/mailbox.ts';

const MAX_DEPTH = 16;
const ENCODED_WORD = /=\?([\w-]+)(?:\*[\w-]+)?\?([bq])\?([^?]*)\?=(?:\s+(?==\?))?/gi;

interface Part {
  readonly header: (name: string) => string;
  readonly body: string;
}

function partOf(bytes: string): Part {
  const gap = /(?:^|\r?\n)\r?\n/.exec(bytes);
  const lines = bytes
    .slice(0, gap?.index)
    .replace(/\r?\n(?=[ \t])/g, '')
    .split(/\r?\n/);
  return {
    header: (name) =>
      lines
        .find((line) => line.toLowerCase().startsWith(`${name}:`))
        ?.slice(name.length + 1)
        .replace(/^[ \t]+/, '') ?? '',
    body: gap === null ? '' : bytes.slice(gap.index + gap[0].length),
  };
}

function parameterOf(header: string, name: string): string | undefined {
  const match = new RegExp(`;\\s*${name}\\s*=\\s*(?:"([^"]*)"|([^;\\s]+))`, 'i').exec(header);
  return match?.[1] ?? match?.[2];
}

const fromBase64 = (text: string): string => Buffer.from(text, 'base64').toString('latin1');

const fromQuotedPrintable = (text: string): string =>
  text.replace(/=(?:([\da-f]{2})|[ \t]*(?:\r?\n|$))/gi, (_, code?: string) =>
    code === undefined ? '' : String.fromCharCode(Number.parseInt(code, 16)),
  );

function textOf(bytes: string, charset = 'utf-8'): string {
  const buffer = Buffer.from(bytes, 'latin1');
  try {
    return new TextDecoder(charset).decode(buffer);
  } catch {
    return buffer.toString();
  }
}

/** Returns the decoded bodies of one media type, without attachments. */
function bodiesOf({ header, body }: Part, wanted: string, depth = 0): readonly string[] {
  const type = header('content-type') || 'text/plain';
  if (depth > MAX_DEPTH || /^attachment/i.test(header('content-disposition'))) return [];
  const boundary = /^multipart\//i.test(type) ? parameterOf(type, 'boundary') : undefined;
  if (boundary !== undefined) {
    const delimiter = `(?:^|\\r?\\n)--${RegExp.escape(boundary.slice(0, 998))}`;
    const [content = ''] = body.split(new RegExp(`${delimiter}--`), 1);
    const parts = content.split(new RegExp(`${delimiter}[ \\t]*\\r?\\n`)).slice(1);
    return parts.flatMap((part) => bodiesOf(partOf(part), wanted, depth + 1));
  }
  if (!type.toLowerCase().startsWith(wanted)) return [];
  const encoding = header('content-transfer-encoding').trim().toLowerCase();
  const bytes =
    encoding === 'base64' ? fromBase64(body) : encoding === 'quoted-printable' ? fromQuotedPrintable(body) : body;
  return [textOf(bytes, parameterOf(type, 'charset')).replaceAll('\r\n', '\n')];
}

export function decodeMime(bytes: string): Pick<MailMessage, 'subject' | 'text' | 'html'> {
  const message = partOf(bytes);
  const subject = textOf(message.header('subject')).replace(
    ENCODED_WORD,
    (_, charset: string, kind: string, text: string) =>
      textOf(/b/i.test(kind) ? fromBase64(text) : fromQuotedPrintable(text.replaceAll('_', ' ')), charset),
  );
  return { subject, text: bodiesOf(message, 'text/plain').join('\n'), html: bodiesOf(message, 'text/html').join('\n') };
}
