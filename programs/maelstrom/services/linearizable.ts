/** The linearizable services. Each request takes effect when it arrives. */
import type { Json } from '../protocol/json.ts';
import { applyRequest, isKvRequest, keyOf } from './register.ts';
import type { MaelstromService } from './service.ts';

export function linKv(): MaelstromService {
  const values = new Map<string, Json>();
  return {
    handle(_src, request) {
      if (!isKvRequest(request)) return undefined;
      const key = keyOf(request);
      const { reply, written } = applyRequest(request, values.get(key));
      if (written !== undefined) values.set(key, written);
      return reply;
    },
  };
}

/** A timestamp oracle, which counts from 0. */
export function linTso(): MaelstromService {
  let next = 0;
  return { handle: (_src, { type }) => (type === 'ts' ? { type: 'ts_ok', ts: next++ } : undefined) };
}
