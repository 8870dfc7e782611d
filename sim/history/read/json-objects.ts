/**
 * A streaming reader for JSON objects, which may be one per line, span several lines, or form one long array. It emits
 * each object as soon as it is complete.
 */
import { ConfigError } from '../../base/errors.ts';
import { isEventType, placeOf } from './recorded.ts';

export type Fields = Readonly<Record<string, unknown>>;

const TOKEN = /"(?:\\.|[^"\\])*"|[{}[\]]|[^\s,"{}[\]]+|"/g;

/** Matches long numbers, which JSON.parse would round. Long timestamps are quoted to keep their digits. */
const LONG = /\d[\d.]{15}/;
const LONG_INSTANT =
  /("(?:at|time|timestamp|ts|invoked|completed|invokedAt|completedAt)"\s*:\s*)(-?\d[\d.]{15,400})(?=\s*[,}])/g;

export class JsonObjects {
  private readonly name: string;
  private readonly found: (fields: Fields, line: number, text: string) => void;
  private number = 0;
  private isInArray = false;
  /**
   * The lines so far of an object that continues on the next line. `open` holds its open brackets, and `began` its
   * first line.
   */
  private readonly unfinished: string[] = [];
  private readonly open: string[] = [];
  private began = 0;

  constructor(name: string, found: (fields: Fields, line: number, text: string) => void) {
    this.name = name;
    this.found = found;
  }

  line(text: string): void {
    this.number++;
    const trimmed = text.trim();
    if (trimmed === '') return;
    const whole = trimmed.startsWith('{') ? trimmed.replace(/,$/, '') : '';
    const fields = whole.endsWith('}') ? attempt(whole) : undefined;
    if (this.open.length === 0 && fields !== undefined) this.found(fields, this.number, whole);
    // A complete event where a field is expected means that the previous event was truncated.
    else if (this.open.at(-1) === '{' && fields !== undefined && (isEventType(fields['type']) || 'outcome' in fields))
      this.broken();
    else this.scan(text);
  }

  end(): void {
    if (this.open.length > 0) this.broken();
    if (this.isInArray) throw new ConfigError(placeOf(this.name, this.number), '[', 'a closing ] before the end');
  }

  private scan(text: string): void {
    let start = 0;
    for (const { 0: token, index } of text.matchAll(TOKEN)) {
      if (token === '{' || token === '[') {
        if (this.open.length === 0 && token === '[' && !this.isInArray) {
          this.isInArray = true;
          continue;
        }
        if (this.open.push(token) === 1) [start, this.began] = [index, this.number];
      } else if (this.open.length === 0) {
        if (token !== ']' || !this.isInArray) throw this.error(this.number, text, text);
        this.isInArray = false;
      } else if (token === '}' || token === ']') {
        this.open.pop();
        if (this.open.length > 0) continue;
        this.whole([...this.unfinished.splice(0), text.slice(start, index + 1)].join('\n'));
        start = index + 1;
      }
    }
    if (this.open.length > 0) this.unfinished.push(text.slice(start));
  }

  private whole(text: string): void {
    const fields = attempt(text);
    if (fields === undefined) throw this.error(this.began, text, text);
    this.found(fields, this.began, text);
  }

  private broken(): never {
    throw this.error(this.began, this.unfinished[0], this.unfinished.join('\n'));
  }

  private error(line: number, got: unknown, text: string): ConfigError {
    let reason = '';
    try {
      JSON.parse(text);
    } catch (error) {
      reason = ` (${(error as Error).message})`;
    }
    return new ConfigError(placeOf(this.name, line), got, `one JSON object${reason}`);
  }
}

function attempt(text: string): Fields | undefined {
  try {
    const value = JSON.parse(LONG.test(text) ? text.replaceAll(LONG_INSTANT, '$1"$2"') : text) as unknown;
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : undefined;
  } catch {
    return undefined;
  }
}
