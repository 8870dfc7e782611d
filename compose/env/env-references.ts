/**
 * Writes the strings of a plan as TypeScript that reads env files, so that the scenario, which is committed, has no values
 * of files that are not. Planning has already interpolated, split and rewritten the values, so they are found by their text.
 */
import { unique } from '../../project/base/data.ts';
import { baseName } from '../../project/base/sources.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';
import { literalVariablesIn, variablesIn, withChanges, secretsIn } from '../../programs/secrets/env-text.ts';
import type { EnvFiles } from './secrets.ts';

interface Source {
  /** The name of its constant in the scenario. */
  readonly id: string;
  /** Its path from the scenario. */
  readonly path: string;
  readonly text: string;
  readonly variables: ReadonlyMap<string, string>;
}

/** An expression, and the text that it evaluates to. */
interface Reference {
  readonly source: Source;
  readonly code: string;
  readonly value: string;
}

/** A shorter value is replaced only as a whole word. */
const MIN_PART = 8;

export const stringText = (text: string): string =>
  `'${JSON.stringify(text)
    .slice(1, -1)
    .replaceAll(/\\.|'/g, (part) => (part === '\\"' ? '"' : part === "'" ? "\\'" : part))
    .replaceAll(
      /[\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g,
      (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
    )}'`;

const variableOf = (source: Source, name: string): Reference => ({
  source,
  code: `${source.id}.get(${stringText(name)})`,
  value: source.variables.get(name) ?? '',
});

/** Returns the reference and the forms that its value takes in URLs, JSON and shell commands. */
function withEncodings(reference: Reference): readonly Reference[] {
  const { source, code, value } = reference;
  const encoded = (text: string, encode: (value: string) => string): readonly Reference[] => {
    try {
      return encode(value) === value ? [] : [{ source, code: text, value: encode(value) }];
    } catch {
      // The value is not valid percent-encoding or Unicode.
      return [];
    }
  };
  return [
    reference,
    ...encoded(`encodeURIComponent(${code})`, encodeURIComponent),
    ...encoded(`decodeURIComponent(${code})`, decodeURIComponent),
    ...encoded(`JSON.stringify(${code}).slice(1, -1)`, (text) => JSON.stringify(text).slice(1, -1)),
    ...encoded(`${code}.replaceAll("'", "'\\\\''")`, (text) => text.replaceAll("'", "'\\''")),
  ];
}

function secretsOf(source: Source): readonly Reference[] {
  const file = baseName(source.path);
  return secretsIn(file, source.text).flatMap(({ name, part, value }) => {
    const args = [name, ...(part === undefined ? [] : [part])].map(stringText).join(', ');
    const isFile = part === undefined && !source.variables.has(name);
    return withEncodings({ source, value, code: isFile ? `${source.id}.text().trim()` : `${source.id}.get(${args})` });
  });
}

function placesOf(text: string, value: string): readonly number[] {
  const places: number[] = [];
  for (let at = text.indexOf(value); at >= 0; at = text.indexOf(value, at + value.length)) {
    const around = `${text[at - 1] ?? ''}${text[at + value.length] ?? ''}`;
    if (value.length >= MIN_PART || !/[A-Za-z\d]/.test(around)) places.push(at);
  }
  return places;
}

/** `app.env` is `appEnv`, `.env.local` is `envLocal`, and `db_password.txt` is `dbPasswordTxtFile`. */
function idOf(path: string, taken: readonly Source[]): string {
  const words: readonly string[] =
    baseName(path)
      .toLowerCase()
      .match(/[a-z][a-z\d]*/g) ?? [];
  const plain = [...words, ...(words.includes('env') && words.join() !== 'env,file' ? [] : ['file'])]
    .map((word, i) => (i === 0 ? word : word.replace(/./, (first) => first.toUpperCase())))
    .join('');
  let id = plain;
  for (let count = 2; taken.some((one) => one.id === id); count++) id = `${plain}${count}`;
  return id;
}

export class EnvReferences {
  readonly #envFiles: EnvFiles;
  readonly #sources: Source[] = [];
  /** The longest comes first, so that a URL is replaced before its password. */
  readonly #secrets: readonly Reference[];
  readonly #used = new Set<Source>();

  /** `folder` is that of the scenario. */
  constructor(envFiles: EnvFiles, folder: string) {
    this.#envFiles = envFiles;
    for (const [path, text] of envFiles.real.found)
      this.#sources.push({
        id: idOf(path, this.#sources),
        path: pathFrom(folder, path),
        text,
        variables: variablesIn(text),
      });
    this.#secrets = this.#sources.flatMap(secretsOf).sort((a, b) => b.value.length - a.value.length);
  }

  /** Returns the statements that read the files. A file without references is read so that its secrets are masked. */
  get statements(): readonly string[] {
    return this.#sources.flatMap((source) => {
      const call = `envFile(world, ${stringText(source.path)}, import.meta.dirname);`;
      if (this.#used.has(source)) return `const ${source.id} = ${call}`;
      return this.#secrets.some((one) => one.source === source) ? call : [];
    });
  }

  /** Returns the expression for a string that is the value of the option or variable `key`. */
  codeOf(text: string, key: string): string {
    const names = this.#envFiles.interpolatedIn(key);
    const variables = this.#sources.flatMap((source) =>
      unique([key, ...names]).flatMap((name) => (source.variables.get(name) ? variableOf(source, name) : [])),
    );
    if (names.length === 0 && this.#envFiles.isWritten(text)) return stringText(text);
    const whole = variables.find(({ value }) => value === text) ?? this.#fileOf(text);
    if (whole !== undefined) return this.#use(whole);
    // A short value that occurs twice, such as `postgres` in a URL, does not show which occurrence is the variable.
    const interpolated = variables.filter(({ value }) => names.length > 0 && placesOf(text, value).length === 1);
    const pieces = this.#pieces(text, [...this.#secrets, ...interpolated]).filter((piece) => piece !== '');
    const [first = ''] = pieces;
    if (pieces.length <= 1) return typeof first === 'string' ? stringText(first) : this.#use(first);
    const codes = pieces.map((piece) =>
      typeof piece === 'string'
        ? stringText(piece)
            .slice(1, -1)
            .replaceAll(/`|\$(?=\{)/g, '\\$&')
        : `\${${this.#use(piece)}}`,
    );
    return `\`${codes.join('')}\``;
  }

  #use({ source, code }: Reference): string {
    this.#used.add(source);
    return code;
  }

  /** Recognises the text of a file, also with the changes that planning makes, such as to the host of a mail server. */
  #fileOf(text: string): Reference | undefined {
    for (const source of this.#sources) {
      if (text === '' || text.includes('\n') !== source.text.includes('\n')) continue;
      if (text === source.text) return { source, value: text, code: `${source.id}.text()` };
      if (!text.includes('=')) continue;
      const before = literalVariablesIn(source.text);
      const changes = [...literalVariablesIn(text)].filter(([name, value]) => before.get(name) !== value);
      if (withChanges(source.text, Object.fromEntries(changes)) !== text) continue;
      const fields = changes.map(([name, value]) => `${stringText(name)}: ${this.codeOf(value, '')}`);
      return { source, value: text, code: `${source.id}.text({ ${fields.join(', ')} })` };
    }
    return undefined;
  }

  #pieces(text: string, references: readonly Reference[]): readonly (string | Reference)[] {
    for (const reference of references) {
      const [at] = placesOf(text, reference.value);
      if (at === undefined) continue;
      const rest = text.slice(at + reference.value.length);
      return [...this.#pieces(text.slice(0, at), references), reference, ...this.#pieces(rest, references)];
    }
    return [text];
  }
}
