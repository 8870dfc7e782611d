/** Finds the code in a page of the manual. */

/** A code block or an inline span. `line` is the line of the page at which its code starts. */
export interface Code {
  readonly page: string;
  readonly line: number;
  readonly text: string;
  /** The language of a block. */
  readonly language?: string;
  /** The file name in the block's `<!-- example: … -->` marker. */
  readonly example?: string;
}

const CODE = /(?:<!-- example: (\S+) -->\n)? *```(\w*)\n([^]*?)```|`([^`\n]+)`/dg;

export function codeIn(page: string, markdown: string): Code[] {
  return [...markdown.matchAll(CODE)].map((match) => {
    const [, example, language, block, span] = match;
    const [start] = match.indices[3] ?? match.indices[4];
    const line = markdown.slice(0, start).split('\n').length;
    return { page, line, language, example, text: block ?? span.replaceAll('\\|', '|') };
  });
}

export const problemAt = ({ page, line }: Code, message: string, offset = 0): string =>
  `${page}:${line + offset}: ${message}`;
