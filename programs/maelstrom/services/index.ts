/** Maelstrom's services, by node id. */
import { linKv, linTso } from './linearizable.ts';
import { lwwKv } from './lww-kv.ts';
import { seqKv } from './seq-kv.ts';
import type { ServiceFactory } from './service.ts';

export const SERVICES: Readonly<Record<string, ServiceFactory>> = {
  'lin-kv': linKv,
  'seq-kv': seqKv,
  'lww-kv': lwwKv,
  'lin-tso': linTso,
};
