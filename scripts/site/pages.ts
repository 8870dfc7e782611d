/** Copies the README and everything that it links to into the folder from which VitePress builds the site. */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path/posix';
import { encodeShareLink } from '../../reports/workbench/share.ts';

const FOLDER = 'scripts/site/pages';

/** Code is matched too, so that nothing inside it is taken for a link. */
const CODE_OR_LINK = /```[^]*?```|`[^`\n]*`|\]\((?!https?:)([^)#]+)/g;

const DESIGN = /<!-- example: (\S+) -->\n```yaml\n(question:[^]*?)```/g;

/** Stops the site's router from handling a link to a file that is no page. */
const PLAIN_LINK = '{:target="_self":}';

const sitePath = (path: string): string => path.replace(/README\.md$/, 'index.md');

async function addWorkbenchLinks(page: string, markdown: string): Promise<string> {
  const playground = relative(dirname(page), 'playground/index.html');
  let result = markdown;
  for (const [block, file = '', text = ''] of markdown.matchAll(DESIGN)) {
    const name = basename(file).replace(/\..*/, '');
    const fragment = await encodeShareLink({ file, name, text });
    const link = `[Open this design in the workbench](${playground}${fragment})${PLAIN_LINK}`;
    result = result.replace(block, () => `${block}\n\n${link}`);
  }
  return result;
}

export async function copyPages(): Promise<void> {
  rmSync(FOLDER, { recursive: true, force: true });
  const pages = new Set(['README.md']);
  for (const page of pages) {
    const linked = readFileSync(page, 'utf8').replace(CODE_OR_LINK, (match, link?: string) => {
      if (link === undefined) return match;
      const target = join(dirname(page), link);
      if (target.endsWith('.md')) {
        pages.add(target);
        return `](${sitePath(link)}`;
      }
      if (target.endsWith('.png')) {
        cpSync(target, join(FOLDER, target));
        return match;
      }
      // With this extension, a browser shows a source file instead of downloading it.
      cpSync(target, join(FOLDER, 'public', `${target}.txt`));
      return `${match}.txt`;
    });
    // Under this name of the language, the copy button leaves out the prompt.
    const markdown = await addWorkbenchLinks(page, linked.replaceAll('```console', '```shellsession'));
    mkdirSync(join(FOLDER, dirname(page)), { recursive: true });
    writeFileSync(join(FOLDER, sitePath(page)), markdown.replace(/^<!-- .* -->\n/gm, ''));
  }
}
