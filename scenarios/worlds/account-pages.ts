/** Readers look at their account through an edge of a CDN: one address for all, and a page for each. What differs is what the origin says of it. */
import { KeyedDraws, ms, s, sometimes } from '../../sim/index.ts';
import type { Check, Micros, NodeRef, WorldBuilder } from '../../sim/index.ts';
import { cdnCache, client, kvStore, lru, openLoop, webOrigin } from '../../models/index.ts';
import type {
  ComponentProtocol,
  CdnCacheProtocol,
  HttpHeaders,
  HttpProtocol,
  HttpResponse,
} from '../../models/index.ts';

export interface AccountPages {
  readonly edge: NodeRef<CdnCacheProtocol>;
}

interface AccountPagesOptions {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  /** Requests a second, of all readers together. */
  readonly rate: number;
  /** Of each answer. */
  readonly headers: HttpHeaders;
}

const READERS = ['ann', 'bob', 'eve'];

/** Places `database`, `origin`, `edge`, and the readers, who change their account now and then. */
export function accountPages({ world, duration, rate, headers }: AccountPagesOptions): AccountPages {
  world.links({ transport: 'stream' });
  const database = world.node('database', { actor: kvStore({ role: 'database' }) });
  const target = database as NodeRef as NodeRef<ComponentProtocol>;
  const origin = world.node('origin', { actor: webOrigin({ target, headers, variesBy: 'cookie' }) });
  const edge = world.node('edge', {
    actor: cdnCache({ upstreams: [origin], capacity: 100, policy: lru(), deadline: ms(500) }),
  });
  for (const name of READERS) {
    const draws = new KeyedDraws(world.seed, `accounts/${name}`);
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

/** As the check is called. */
export const OWN_ACCOUNT = 'nobody sees the account of another';

const sawAnother: Check = {
  name: OWN_ACCOUNT,
  kind: 'history',
  promise: 'every reader sees an account of their own, or none',
  begin: (view) => ({
    finish() {
      const base = { check: OWN_ACCOUNT, kind: 'history' } as const;
      const pages = view.operations.filter(({ f, output }) => f === 'read' && typeof output === 'string');
      const wrong = pages.find(({ outcome, output, key }) => outcome === 'ok' && !String(output).startsWith(`${key},`));
      if (pages.length === 0) return { ...base, status: 'undecided', message: 'nobody has seen an account' };
      if (wrong === undefined)
        return { ...base, status: 'held', message: `${pages.length} pages, each for its reader` };
      const sentence = `${wrong.client} was shown “${String(wrong.output)}”`;
      const witness = { sentence, at: wrong.completedAt, operations: [wrong.id] };
      return { ...base, status: 'violated', message: sentence, witness };
    },
  }),
};

export const accountChecks = (): readonly Check[] => [
  sawAnother,
  sometimes('an account is seen', ({ operations }) => operations.some(({ output }) => typeof output === 'string'), {
    roles: ['client'],
  }),
];
