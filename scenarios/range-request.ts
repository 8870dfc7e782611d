/** A page changes while a client downloads it with range requests. */
import { count, fixedBackoff, holds, ms, s, sometimes, violates, type Check, type NodeRef } from '../sim/index.ts';
import { requestMix, cdnCache, client, downloader, kvStore, lru, openLoop, webOrigin } from '../models/index.ts';
import type { ComponentProtocol, CdnCacheProtocol, KvProtocol, KvStoreState } from '../models/index.ts';
import { endCheck, held, violated } from '../models/base/end-check.ts';
import { EXCEPT_BANDWIDTH, healingNemesis, recoverable } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const ONE_PAGE = 'every download is a single version of the page';
const PAGES = ['k1', 'k2', 'k3'];

const onePage: Check = endCheck({
  name: ONE_PAGE,
  kind: 'history',
  promise: 'every page that was downloaded in ranges equals a version that was written',
  evaluate(view) {
    const written = new Set(view.operations.filter(({ f }) => f === 'write').map(({ input }) => input));
    const loaded = view.operations.filter(({ f, outcome }) => f === 'download' && outcome === 'ok');
    if (loaded.length === 0) return { status: 'undecided', unjudged: true, message: 'nothing was downloaded' };
    const mixed = loaded.find(({ output }) => !written.has(output));
    if (mixed === undefined) return held(`${loaded.length} pages were downloaded`);
    const sentence = `${mixed.client} downloaded “${String(mixed.output)}”, which was never written`;
    return violated(sentence, { at: mixed.completedAt, operations: [mixed.id] });
  },
});

const design = defineVariants({
  tags: ['CDN', 'HTTP caching', 'range request', 'If-Range', 'ETag'],
  seed: 'mixed-download',
  params: { rate: count(3, { min: 1, max: 100, doc: 'edits per second, across three pages' }) },
  duration: s(12),
  recovery: false,
  build({ world, params, duration }, own: { ifRange: boolean }) {
    world.links({ transport: 'stream' });
    const database = world.node<KvStoreState, KvProtocol>('database', { actor: kvStore({ role: 'database' }) });
    const target = database as NodeRef as NodeRef<ComponentProtocol>;
    const origin = world.node('origin', {
      actor: webOrigin({ target, headers: { 'cache-control': 'max-age=1' }, timeout: ms(300) }),
    });
    const edge = world.node<never, CdnCacheProtocol>('edge', {
      actor: cdnCache({
        upstreams: [origin],
        capacity: 10,
        policy: lru(),
        ranges: 'pieces',
        timeout: ms(300),
      }) as never,
    });
    const own_ = requestMix({ keys: PAGES, reads: 0 });
    world.node('editor', {
      actor: client({
        ...own_,
        // Every part of the value identifies the write that produced it.
        operation(ctx, n, draws, intended) {
          const request = own_.operation(ctx, n, draws, intended);
          const value = `${ctx.self.id}-${n} `.repeat(4);
          return { ...request, payload: { ...(request.payload as object), value } as never, input: value };
        },
        target: origin as NodeRef as NodeRef<ComponentProtocol>,
        workload: openLoop({ rate: params.rate, until: duration - s(1) }),
        retry: fixedBackoff({ attempts: 2 }),
      }),
    });
    const urls = PAGES.map((page) => `/${page}`);
    for (const reader of world.refs<Record<never, never>>('r', 3))
      world.node(reader, {
        actor: downloader({ from: edge, urls, size: 10, pause: ms(50), until: duration - s(1), ...own }),
      });
    return {};
  },
  checks: () => [
    onePage,
    sometimes('a page is downloaded in ranges', ({ metrics }) => metrics.counter('r1', 'pieces').value > 10, {
      roles: ['reader'],
    }),
  ],
  nemesis: healingNemesis({
    roles: {
      ...recoverable('edge', 'origin', 'database'),
      reader: [],
      client: [],
    },
    families: EXCEPT_BANDWIDTH,
  }),
});

export default linkFixes([
  design({
    name: 'range-request-mixed-versions',
    title: 'Range requests mix two versions',
    question: 'Can a download contain parts of two versions when the page changes between range requests?',
    explanation:
      'A client downloads a page in several range requests, and the page changes between two of them. The client joins parts of two versions into a page that never existed.',
    fixedBy: ['range-request-if-range'],
    with: { ifRange: false },
    expect: violates(ONE_PAGE),
  }),
  design({
    name: 'range-request-if-range',
    title: 'Range requests with If-Range',
    question: 'Is a download a single version when the page changes but each range request carries If-Range?',
    explanation:
      'Each range request carries the ETag of the first part in an If-Range header. If the page has changed, the server sends the whole new version instead of a range, so parts are never mixed.',
    with: { ifRange: true },
    expect: holds(),
  }),
]);
