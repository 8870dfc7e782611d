/** Keeps the secrets of env files, which are usually not committed, out of the scenario, which is. */
import { posix } from 'node:path';
import { formatList } from '../design/import/base/data.ts';
import type { Files } from '../design/import/base/sources.ts';
import { ASSIGNMENT } from '../design/import/compose/variables.ts';
import { isBlank, isEnvFile, isPem, originalOf, testKeyFor, testValueFor } from './env-examples.ts';
import { packageAbove } from './project-sources.ts';

const SECRET_NAME =
  /(?:PASS(?:WORD|WD|PHRASE)?|PWD?|SECRETS?|TOKENS?|KEYS?|CREDENTIALS?|SALT|PEPPER|AUTH|WEBHOOK)(?:_(?:\d+|BASE|ID|B(?:ASE)?64|JSON))?$|SECRET_/i;
/** A flag, a small number or a duration is a setting, whatever its name. */
const SETTING = /^(?:true|false|yes|no|on|off|[01]|\d{1,3}(?:ms|[smhd]))?$/i;
const RANDOM = /^(?=.*\d)(?=.*[a-z])[\w+/=.-]{32,}$/i;
const ALPHABET_NAME = /(?:ALPHABET|CHARSET|CHARACTERS)$/i;
const REFERENCE = /^\$(?:\w+|\{[^}]*\})$/;
/** The parts of a URL or a connection string that are secret. */
const IN_URL =
  /(?<=:\/\/[^\s:/@]{0,200}:)[^\s/]+(?=@)|(?<=https?:\/\/)[^\s:/@]+(?=@)|(?<=(?:password|pwd|secret|token|key|sig)=)[^\s&;]+|(?<=https:\/\/\S{1,200}\/)(?=[\w-]*\d)[\w-]{24,}/gi;
/** A secret URL keeps its origin, so that it stays valid and a stub can serve it. */
const WEB_URL = /^(https?:\/\/[\w.-]+(?::\d+)?\/)([^@]+)$/;

/** It has the secret's length and is valid hexadecimal and Base64, so that programs which validate it accept it. */
const placeholderFor = (secret: string): string => 'a'.repeat(secret.length);

const assignmentsIn = (text: string): readonly { line: string; name: string; value: string; isLiteral: boolean }[] =>
  [...text.replace(/^\ufeff/, '').matchAll(ASSIGNMENT)].map(([line, name = '', literal, quoted, plain = '']) => ({
    line: (literal ?? quoted) === undefined ? line.replace(/\s#.*/, '').trim() : line,
    name,
    value: literal ?? quoted ?? plain.replace(/(?:^|\s)#.*/, '').trim(),
    isLiteral: literal !== undefined,
  }));

/** Returns an env file with changed values, and without its comments, which can hold secrets too. */
export const withValues = (text: string, change: (name: string, value: string, isLiteral: boolean) => string): string =>
  assignmentsIn(text)
    .map(({ line, name, value, isLiteral }) => {
      const changed = change(name, value, isLiteral);
      const quote = /^[\w@:/.+=-]*$/.test(changed) ? '' : isLiteral ? "'" : '"';
      return changed === value ? `${line}\n` : `${name}=${quote}${changed}${quote}\n`;
    })
    .join('');

export class EnvFiles {
  /** The variables whose values were replaced, each with its placeholders. */
  readonly replaced = new Map<string, readonly string[]>();
  /** The file that was read instead of each missing one. */
  readonly examples = new Map<string, string>();
  /** The blank variables that got test values. */
  readonly filled = new Set<string>();
  /** The text that stands in for each missing file that has no example. */
  readonly guessed = new Map<string, string>();
  readonly files: Files;
  private readonly real: Files;
  private readonly composeText: string;
  private readonly words: Set<string>;
  private readonly secrets = new Set<string>();
  private readonly exampleValues = new Set<string>();

  /** A value that is also written in `composeText` or in an example is not a secret, and must keep matching it. */
  constructor(files: Files, composeText: string) {
    this.real = files;
    this.composeText = composeText;
    this.words = new Set(composeText.split(/[\s"'=:@{},[\]]+/).flatMap((word) => [word, word.replace(/^-/, '')]));
    const isData = (path: string): boolean => /\.(?:ya?ml|json)$/i.test(path) && !/env[^/]*$/i.test(path);
    this.files = {
      ...files,
      read: (path) => (isData(path) ? files.read(path) : (this.read(path) ?? this.unset(path))),
    };
  }

  /** Returns the remarks on the env files. `used` is the text of the scenario's values. */
  notes(used: string): readonly string[] {
    const secrets = this.replacedIn(used);
    return [
      ...[...this.examples].map(([path, example]) => `${path} does not exist, so ${example} was read.`),
      ...(this.filled.size === 0 ? [] : [`These blank variables get test values: ${formatList([...this.filled])}.`]),
      ...(secrets.length === 0
        ? []
        : [`The secrets from env files are replaced by placeholders: ${formatList(secrets)}.`]),
    ];
  }

  /** Returns the variables that have a placeholder in `text`. */
  replacedIn(text: string): readonly string[] {
    return [...this.replaced].flatMap(([name, all]) => (all.some((one) => text.includes(one)) ? name : []));
  }

  /** Whether a variable has the value of an example that stands in for a missing file, and not of the Compose file. */
  isExample(name: string, value: string): boolean {
    const written = this.composeText
      .replaceAll(/["']/g, '')
      .replaceAll(/: +/g, '=')
      .split(/[\s,{}[\]]+/);
    return this.exampleValues.has(`${name}=${value}`) && !written.includes(`${name}=${value}`);
  }

  /** Returns the text that a program must see, if the file is missing or has a secret that was replaced elsewhere. */
  substituteFor(path: string): string | undefined {
    const text = this.real.read(path);
    if (text === undefined) return this.read(path);
    const hasSecret = [...this.secrets].some((secret) => text.includes(secret));
    return hasSecret && isEnvFile(posix.basename(path)) ? this.read(path) : undefined;
  }

  private read(path: string): string | undefined {
    const [folder, name] = [posix.dirname(path), posix.basename(path)];
    const found = this.exampleOf(folder, name);
    const example = found && this.real.read(`${folder}/${found.name}`);
    const text = this.real.read(path);
    for (const { value } of assignmentsIn(example ?? ''))
      for (const word of [value, ...(value.match(IN_URL) ?? [])]) if (!this.secrets.has(word)) this.words.add(word);
    if (text !== undefined)
      return isEnvFile(name)
        ? this.withoutSecrets(text)
        : text.replaceAll(ASSIGNMENT, (line) => this.withoutSecrets(line).trimEnd());
    const guess = this.guessed.get(path);
    if (guess !== undefined) return this.withoutBlanks(guess);
    if (example === undefined) return isEnvFile(name) ? this.readNearest(path) : undefined;
    this.examples.set(path, `${folder}/${found?.name}`);
    return isEnvFile(name) ? this.withoutBlanks(example) : example;
  }

  /** Of several examples, such as one per database, the best has the most hosts that the Compose file defines. */
  private exampleOf(folder: string, original: string): { readonly name: string } | undefined {
    const keys = new Set(this.composeText.match(/(?<=^ +|[{,] *)[\w.-]+(?=:)/gm));
    const fitOf = (name: string): number =>
      assignmentsIn(this.real.read(`${folder}/${name}`) ?? '').filter(({ value }) =>
        keys.has(value.replace(/^\w+:\/\/(?:.*@)?|[:/].*/g, '')),
      ).length;
    return this.real
      .entries(folder)
      .filter(({ name }) => originalOf(name) === original)
      .sort((a, b) => fitOf(b.name) - fitOf(a.name))[0];
  }

  /** A missing `.env.docker` is a copy of `.env`, and a Compose file in a subfolder uses the `.env` of its package. */
  private readNearest(path: string): string | undefined {
    const folder = posix.dirname(path);
    const isOptional = /required: *false/.test(this.composeText);
    const other = `${path.endsWith('/.env') ? (packageAbove(folder, this.real) ?? folder) : folder}/.env`;
    const text = other === path || isOptional ? undefined : this.read(other);
    if (text !== undefined) this.examples.set(path, this.examples.get(other) ?? other);
    return text;
  }

  /** Without any `.env`, the variables that the Compose file needs are all blank. */
  private unset(path: string): string | undefined {
    const names = [...this.composeText.matchAll(/(?<!\$)\$(?:\{(\w+)(?:\}|:?\?)|(\w+))/g)].map(
      ([, a, b]) => a ?? b ?? '',
    );
    if (path.endsWith('/.env')) for (const name of names) this.exampleValues.add(`${name}=`);
    const lines = names.flatMap((name) => (testValueFor(name) === undefined ? [] : `${name}=`));
    return path.endsWith('/.env') && lines.length > 0 ? this.withoutBlanks(lines.join('\n')) : undefined;
  }

  private withoutBlanks(text: string): string {
    return withValues(text, (name, value) => {
      const filled = isBlank(value) && !this.composeText.includes(`{${name}:-`) ? testValueFor(name) : undefined;
      if (filled !== undefined) this.filled.add(name);
      this.exampleValues.add(`${name}=${filled ?? value}`);
      return filled ?? value;
    });
  }

  private withoutSecrets(text: string): string {
    return withValues(text, (name, value, isLiteral) => {
      const hide = (secret: string, decoded = secret): string => {
        if (this.words.has(secret) || (!isLiteral && REFERENCE.test(secret))) return secret;
        const placeholder = (isPem(secret) ? testKeyFor(name, secret) : undefined) ?? placeholderFor(decoded);
        this.secrets.add(secret);
        this.replaced.set(name, [...(this.replaced.get(name) ?? []), placeholder]);
        return placeholder;
      };
      const isSecret = SECRET_NAME.test(name)
        ? !SETTING.test(value)
        : isPem(value) || (RANDOM.test(value) && !ALPHABET_NAME.test(name) && !/^[./]|\.[a-z]+$/.test(value));
      const [, origin, path] = WEB_URL.exec(value) ?? [];
      if (isSecret && path !== undefined) return this.words.has(value) ? value : origin + hide(path);
      return isSecret ? hide(value) : value.replaceAll(IN_URL, (part) => hide(part, part.replaceAll(/%\w\w/g, '%')));
    });
  }
}
