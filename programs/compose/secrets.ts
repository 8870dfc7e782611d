/** Keeps the secrets of env files, which are usually not committed, out of the scenario, which is. */
import type { Files } from '../../design/import/base/sources.ts';
import { ASSIGNMENT } from '../../design/import/compose/variables.ts';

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

/** It has the secret's length and is valid hexadecimal and Base64, so that programs which validate it accept it. */
const placeholderFor = (secret: string): string => 'a'.repeat(secret.length);

export class EnvFiles {
  /** The variables whose values were replaced, each with its placeholders. */
  readonly replaced = new Map<string, readonly string[]>();
  /** The example that was read instead of each missing file. */
  readonly examples = new Map<string, string>();
  readonly files: Files;
  private readonly words: ReadonlySet<string>;

  /** A value that is also written in `composeText` is not a secret, and must keep matching it. */
  constructor(files: Files, composeText: string) {
    this.words = new Set(composeText.split(/[\s"'=:@{},[\]]+/).flatMap((word) => [word, word.replace(/^-/, '')]));
    const read = (path: string): string | undefined => {
      if (/\.(?:ya?ml|json)$/i.test(path) && !/env[^/]*$/i.test(path)) return files.read(path);
      const examples = ['.example', '.sample', '.template'].flatMap((word) => [
        path + word,
        path.replace(/\.env$/, `${word}.env`),
      ]);
      const found = [path, ...examples].find((one) => files.read(one) !== undefined);
      if (found === undefined) return undefined;
      if (found !== path) this.examples.set(path, found);
      return this.withoutSecrets(files.read(found) ?? '');
    };
    this.files = { ...files, read };
  }

  /** Returns the variables that have a placeholder in `text`. */
  replacedIn(text: string): readonly string[] {
    return [...this.replaced].flatMap(([name, all]) => (all.some((one) => text.includes(one)) ? name : []));
  }

  private withoutSecrets(text: string): string {
    return text.replace(/^\ufeff/, '').replaceAll(ASSIGNMENT, (line, name: string, ...values: unknown[]) => {
      const [literal, quoted, plain = ''] = values as (string | undefined)[];
      const value = literal ?? quoted ?? plain.replace(/(?:^|\s)#.*/, '').trim();
      const placeholders: string[] = [];
      const hide = (secret: string): string => {
        if (this.words.has(secret) || (literal === undefined && REFERENCE.test(secret))) return secret;
        placeholders.push(placeholderFor(secret));
        return placeholderFor(secret);
      };
      const isSecret = SECRET_NAME.test(name)
        ? !SETTING.test(value)
        : RANDOM.test(value) && !ALPHABET_NAME.test(name) && !/^[./]|\.[a-z]+$/.test(value);
      const hidden = isSecret ? hide(value) : value.replaceAll(IN_URL, (part) => hide(part.replaceAll(/%\w\w/g, '%')));
      if (hidden === value) return line;
      this.replaced.set(name, [...(this.replaced.get(name) ?? []), ...placeholders]);
      return literal === undefined ? `${name}="${hidden}"` : `${name}='${hidden}'`;
    });
  }
}
