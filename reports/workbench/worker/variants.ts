/** A variant to run. A design runs with its first values, and once more for each alternative value. */
import type { Design } from '../../../design/index.ts';

export interface Choice {
  readonly title: string;
  readonly params: Readonly<Record<string, string>>;
}

/** The maximum number of variants that fit side by side. */
const MOST = 6;

export function choicesOf({ variants }: Design): readonly Choice[] {
  const [first, ...rest] = variants;
  if (first === undefined) return [{ title: '', params: {} }];
  const titled = ({ param, texts }: Design['variants'][number], text = texts[0] as string): Choice => ({
    title: `${param.replaceAll('.', ' ')}: ${text}`,
    params: { [param]: text },
  });
  const others = [first, ...rest].flatMap((variant) => variant.texts.slice(1).map((text) => titled(variant, text)));
  const asWritten = rest.length === 0 ? titled(first) : { title: 'baseline', params: {} };
  return [asWritten, ...others].slice(0, MOST);
}
