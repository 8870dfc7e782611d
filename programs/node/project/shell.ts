/** Parses the part of the POSIX shell language that start scripts use. */

export interface ShellCommand {
  /** The text of the command, with its quotes and variables. */
  readonly text: string;
  /** The operator that follows it, or '' for the last command. */
  readonly operator: string;
}

const QUOTED = String.raw`'[^']*'|"(?:\\.|[^"\\])*"|\\.`;
const REDIRECTION = String.raw`(?:(?<=\s)\d|&)?(?:>>?|<)\s*(?:&\d|(?:${QUOTED}|[^\s&|;'"])+)`;
const COMMENT = String.raw`(?<=^|(?<!\\)[\s;])#[^\n]*`;
const TOKEN = new RegExp(String.raw`${QUOTED}|(${REDIRECTION}|${COMMENT})|(&&|\|\||[;|&\n])|[^]`, 'gs');
const WORD = new RegExp(String.raw`(?:${QUOTED}|\$\{[^}]*\}|[^\s'"\\])+`, 'gs');
const VARIABLE = String.raw`\$(?:(\w+)|\{(\w+)(?::?[-=]([^}]*))?\})`;

/**
 * Splits a command line at its operators. It drops comments and line continuations, and also redirections, because a
 * program's output belongs to the run.
 */
export function commandsOf(line: string): ShellCommand[] {
  const commands: ShellCommand[] = [];
  let text = '';
  for (const [token, dropped, operator] of line.matchAll(TOKEN)) {
    if (token === '\\\n') continue;
    if (operator === undefined) text += dropped === undefined ? token : ' ';
    else {
      commands.push({ text: text.trim(), operator });
      text = '';
    }
  }
  return [...commands, { text: text.trim(), operator: '' }].filter((command) => command.text !== '');
}

/** Returns the part of a command that only a real shell can evaluate, if there is one. */
export function unsupportedSyntaxIn(text: string): string | undefined {
  const quotes = new RegExp(QUOTED, 'gs');
  const expanded = text.replace(quotes, (part) => (part.startsWith('"') ? part.replace(/\\./gs, '') : ''));
  if (/\$\(|`/.test(expanded)) return 'a command substitution';
  if (/\$\{(?!\w+(?::?[-=][^{}]*)?\})/.test(expanded))
    return 'a parameter expansion other than ${NAME} and ${NAME:-default}';
  const bare = text.replace(quotes, '');
  if (/['"]/.test(bare)) return 'an unclosed quote';
  return /[()]/.test(bare) ? 'a subshell' : undefined;
}

/** Splits a command into words and removes their quotes. Variables are expanded if `env` is given. */
export function wordsOf(text: string, env?: Readonly<Record<string, string>>): string[] {
  const expand = (whole: string, name?: string, braced?: string, fallback = ''): string =>
    env === undefined
      ? whole
      : env[name ?? braced ?? ''] || fallback.replace(/\$(\w+)/g, (_, inner: string) => env[inner] ?? '');
  const inQuotes = new RegExp(String.raw`\\([$"\\])|${VARIABLE}`, 'g');
  const parts = new RegExp(`${QUOTED}|${VARIABLE}`, 'gs');
  return (text.match(WORD) ?? []).flatMap((word) => {
    const value = word.replace(parts, (part, name?: string, braced?: string, fallback?: string) => {
      if (part.startsWith('$')) return expand(part, name, braced, fallback);
      if (part.startsWith('\\')) return part.slice(1);
      const inside = part.slice(1, -1);
      if (part.startsWith("'")) return inside;
      return inside.replace(
        inQuotes,
        (whole, escaped?: string, a?: string, b?: string, c?: string) => escaped ?? expand(whole, a, b, c),
      );
    });
    // The shell splits the value of an unquoted variable.
    return /^\$\{?\w+\}?$/.test(word) ? value.split(/\s+/).filter((one) => one !== '') : value;
  });
}

/** Quotes a word for the shell. */
export const quoted = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
