import { readFileSync } from 'node:fs';
import { defineConfig, type DefaultTheme, type MarkdownRenderer } from 'vitepress';
import { copyableCode } from './copyable-code.ts';
import { search } from './search.ts';

const titleOf = (section: string): string => section.slice(0, section.indexOf('\n'));

/** Returns the first link of each line, so a table row gives only its tutorial. */
const linksIn = (markdown: string): DefaultTheme.SidebarItem[] =>
  [...markdown.matchAll(/^.*?\[(.*?)\]\((.*?)\.md\)/gm)].map(([, text, path = '']) => ({
    text,
    link: new URL(path, 'file:///docs/').pathname,
  }));

/** The sidebar is the manual's table of contents. */
function readSidebar(): DefaultTheme.SidebarItem[] {
  const [, ...sections] = readFileSync(new URL('../../../docs/README.md', import.meta.url), 'utf8').split(/^## /m);
  return sections.map((section, index) => {
    const [ungrouped = '', ...groups] = section.split(/^### /m);
    return {
      text: titleOf(section),
      collapsed: index > 1,
      items: [...linksIn(ungrouped), ...groups.map((group) => ({ text: titleOf(group), items: linksIn(group) }))],
    };
  });
}

/** The manual is plain Markdown: its only HTML is the line break in a table, and `{{…}}` is no Vue template. */
function renderPlainMarkdown({ renderer }: MarkdownRenderer): void {
  const render = renderer.render.bind(renderer);
  renderer.render = (...args) => `<div v-pre>${render(...args).replaceAll('&lt;br&gt;', '<br>')}</div>`;
}

/** Gives each cell the heading of its column, which a phone shows beside it. */
function labelCells({ core }: MarkdownRenderer): void {
  core.ruler.push('label-cells', ({ tokens }) => {
    const headings: string[] = [];
    let column = 0;
    for (const [index, token] of tokens.entries()) {
      if (token.type === 'tr_open') column = 0;
      else if (token.type === 'th_open') headings[column++] = tokens[index + 1]?.content.replaceAll('`', '') ?? '';
      else if (token.type === 'td_open') token.attrSet('data-label', headings[column++] ?? '');
    }
  });
}

/** The anchors are GitHub's, so that a link works in both places. */
const slugify = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');

export default defineConfig({
  title: 'Orrery',
  description: 'A deterministic simulator for testing distributed systems',
  srcDir: 'pages',
  outDir: '../../site',
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  // links.ts checks them once the playground exists too.
  ignoreDeadLinks: true,
  markdown: {
    html: false,
    anchor: { slugify },
    // With the default delimiters, text in braces at the end of a table cell would disappear.
    attrs: { leftDelimiter: '{:', rightDelimiter: ':}' },
    config: (markdown) => markdown.use(renderPlainMarkdown).use(labelCells),
    codeTransformers: [copyableCode],
  },
  // The search index is one large chunk, which loads when the search opens.
  vite: { build: { chunkSizeWarningLimit: 3000 } },
  themeConfig: {
    nav: [
      { text: 'Manual', link: '/docs/' },
      { text: 'Playground', link: '/playground/index.html', target: '_self' },
      { text: 'All exports', link: '/api/index.html', target: '_self' },
    ],
    sidebar: readSidebar(),
    outline: [2, 3],
    search: { provider: 'local', options: search },
  },
});
