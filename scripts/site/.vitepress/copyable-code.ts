/** The copy button of a terminal session takes its commands without their output. */
import type { MarkdownOptions } from 'vitepress';

type Transformer = NonNullable<MarkdownOptions['codeTransformers']>[number];

export const copyableCode: Transformer = {
  line(element, number) {
    const isCommand = this.source.split('\n')[number - 1]?.startsWith('$ ');
    if (this.options.lang === 'shellsession' && !isCommand) this.addClassToHast(element, 'vp-copy-ignore');
  },
};
