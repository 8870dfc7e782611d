/** A variant to run. A design runs with its first values, once more for each alternative value, and with its fix. */
import type { Design } from '../../../design/core/design.ts';

export interface Choice {
  readonly title: string;
  readonly params: Readonly<Record<string, string>>;
  /** True for the parameters of the design's `# Fix:` comment. */
  readonly isFix?: true;
}

/** The maximum number of variants that fit side by side. */
const MOST = 6;

export function choicesOf({ variants }: Design, fix: Choice['params']): readonly Choice[] {
  const titled = ({ param, texts }: Design['variants'][number], text = texts[0] as string): Choice => ({
    title: `${param.replaceAll('.', ' ')}: ${text}`,
    params: { [param]: text },
  });
  const fixes: Choice[] = Object.keys(fix).length === 0 ? [] : [{ title: 'with the fix', params: fix, isFix: true }];
  const others = variants
    .flatMap((variant) => variant.texts.slice(1).map((text) => titled(variant, text)))
    .filter(({ params }) => JSON.stringify(params) !== JSON.stringify(fix));
  const [first] = variants;
  if (first === undefined && fixes.length === 0) return [{ title: '', params: {} }];
  const isSingle = first !== undefined && variants.length === 1 && fixes.length === 0;
  const asWritten = isSingle ? titled(first) : { title: 'baseline', params: {} };
  return [asWritten, ...others.slice(0, MOST - 1 - fixes.length), ...fixes];
}
