import { contentSecurityPolicy } from './csp.ts';
import type { PageAssets } from './report.ts';
import { escapeMarkup, type Markup } from '../base/markup.ts';
import { memoizeLast } from '../../explain/base/memoize.ts';
import { bytesBlock, type Compress, scriptBlock, utf8 } from './packed-block.ts';

export interface DocumentParts {
  readonly title: string;
  readonly body: Markup;
  readonly assets: Partial<PageAssets> & Pick<PageAssets, 'style'>;
  /** True if the report embeds the simulator, which runs in a worker. */
  readonly worker?: boolean;
  /** A gzip function. The script is embedded compressed if the assets include a loader. */
  readonly compress?: Compress;
  /** Whether to compress the style sheet too. Until the loader has run, the document then has only a minimal style. */
  readonly packStyle?: boolean;
}

const FALLBACK_STYLE = 'body{font:14px/1.5 system-ui,sans-serif;margin:1rem}';

/** Returns a complete HTML document whose Content Security Policy allows only its own style and script. */
export function documentOf({
  title,
  body,
  assets,
  worker = false,
  compress,
  packStyle = false,
}: DocumentParts): string {
  const { script, style, loader } = assets;
  if (packStyle && script !== undefined && loader !== undefined && compress !== undefined) {
    const packed = scriptBlock('page-script', script, compress).text;
    const policy = contentSecurityPolicy([loader, script], [FALLBACK_STYLE, style], { worker });
    const packedStyle = scriptBlock('page-style', style, compress).text;
    return frame({ title, policy, style: FALLBACK_STYLE, body: body.text + packedStyle, packed, script: loader });
  }
  return frame({ title, style, body: body.text, ...ownScripts(script, style, loader, worker, compress) });
}

/** Builds the scripts and the policy. They are the same for every report in a suite, so the result is cached. */
const ownScripts = memoizeLast(
  (script: string | undefined, style: string, loader: string | undefined, worker: boolean, compress: Compress) => {
    const { admitted, ...scripts } = script === undefined ? { admitted: [] } : scriptOf(script, loader, compress);
    return { ...scripts, policy: contentSecurityPolicy(admitted, [style], { worker }) };
  },
);

/** Decides how a script is embedded and which sources the policy must allow. */
function scriptOf(script: string, loader: string | undefined, compress: Compress): Scripts {
  if (compress === undefined || loader === undefined) return { admitted: [script], script };
  const packed = bytesBlock('page-script', utf8(script), compress).text;
  return { admitted: [loader, script], packed, script: loader };
}

interface Scripts {
  readonly admitted: readonly string[];
  readonly packed?: string;
  readonly script: string;
}

interface Frame {
  readonly title: string;
  readonly policy: string;
  readonly style: string;
  readonly body: string;
  readonly packed?: string;
  readonly script?: string;
}

function frame({ title, policy, style, body, packed = '', script }: Frame): string {
  if (/<\/style/i.test(style))
    throw new RangeError('the report style contains "</style", which would close its element');
  if (script !== undefined && /<\/script|<!--/i.test(script)) {
    throw new RangeError('the report script contains "</script" or "<!--", which would close its element');
  }
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escapeMarkup(title)}</title>
<style>${style}</style>
</head>
<body>
${body}
${packed}${script === undefined ? '' : `<script>${script}</script>\n`}</body>
</html>
`;
}
