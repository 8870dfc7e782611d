/** Reads JSON of unknown shape, for documents and for error responses. */
import { isRecord } from '../../../../sim/base/objects.ts';

/** A JSON object of unknown shape. */
export type Fields = Readonly<Record<string, unknown>>;

export const asFields = (value: unknown): Fields => (isRecord(value) ? value : {});
export const asList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
export const asText = (value: unknown): string => (typeof value === 'string' ? value : '');
export const asNumber = (value: unknown): number | undefined => (Number.isFinite(value) ? Number(value) : undefined);
