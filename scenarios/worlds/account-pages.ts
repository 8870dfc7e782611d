/**
 * Users read their account page through a CDN edge. All users share one URL but get different pages. Variants differ in
 * the origin's cache headers.
 */
import { KeyedRandom, ms, s, type Check, type NodeRef } from '../../sim/index.ts';
import { cdnCache, client, kvStore, lru, openLoop, webOrigin } from '../../models/index.ts';
import type {
  ComponentProtocol,
  CdnCacheProtocol,
  HttpHeaders,
  HttpProtocol,
  HttpResponse,
} from '../../models/index.ts';
import { endCheck, held, violated } from '../../models/base/end-check.ts';
import { someOperation } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface AccountPages {
  readonly edge: NodeRef<CdnCacheProtocol>;
}

interface AccountPagesOptions extends BuildContext {
  /** The total number of requests per second. */
  readonly rate: number;
  /** The headers that the origin adds to every response. */
  readonly headers: HttpHeaders;
}

const READERS = ['ann', 'bob', 'eve'];

/** Adds `database`, `origin`, `edge` and the users, who occasionally update their accounts. */
export function accountPages({ world, duration, rate, headers }: AccountPagesOptions): AccountPages {
  world.links({ transport: 'stream' });
  const database = world.node('database', { actor: kvStore({ role: 'database' }) });
  const target = database as NodeRef as NodeRef<ComponentProtocol>;
  const origin = world.node('origin', { actor: webOrigin({ target, headers, variesBy: 'cookie' }) });
  const edge = world.node('edge', {
    actor: cdnCache({ upstreams: [origin], capacity: 100, policy: lru(), timeout: ms(500) }),
  });
  for (const name of READERS) {
    const draws = new KeyedRandom(world.seed, `accounts/${name}`);
    world.node(name, {
      actor: client<HttpProtocol>({
        target: edge,
        workload: openLoop({ rate: rate / READERS.length, until: duration - s(1) }),
        operation: (_ctx, n) => {
          const about = { url: '/account', headers: { cookie: name, 'idempotency-key': `${name}-${n}` } };
          const body = `${name}, version ${n}`;
          return draws.at(n).next() < 0.2
            ? { message: 'request', payload: { ...about, method: 'PUT', body }, f: 'write', key: name, input: body }
            : { message: 'request', payload: { ...about, method: 'GET' }, f: 'read', key: name };
        },
        outcome: (reply, { f }) => {
          const { status, body = null } = reply as HttpResponse;
          if (status >= 500) return { outcome: 'fail', output: `http-${status}` };
          return { outcome: 'ok', ...(f === 'read' ? { output: body } : {}) };
        },
      }),
    });
  }
  return { edge };
}

/** The title of the check that users see only their own accounts. */
export const OWN_ACCOUNT = "no user sees another user's account";

const sawAnother: Check = endCheck({
  name: OWN_ACCOUNT,
  kind: 'history',
  promise: "every account page that a user receives is that user's own",
  evaluate(view) {
    const pages = view.operations.filter(({ f, output }) => f === 'read' && typeof output === 'string');
    const wrong = pages.find(({ outcome, output, key }) => outcome === 'ok' && !String(output).startsWith(`${key},`));
    if (pages.length === 0) return { status: 'undecided', message: 'no account page was read' };
    if (wrong === undefined) return held(`all ${pages.length} pages went to the right user`);
    const sentence = `${wrong.client} was shown “${String(wrong.output)}”`;
    return violated(sentence, { at: wrong.completedAt, operations: [wrong.id] });
  },
});

export const accountChecks = (): readonly Check[] => [
  sawAnother,
  someOperation('an account page is read', ({ output }) => typeof output === 'string', {
    roles: ['client'],
  }),
];
