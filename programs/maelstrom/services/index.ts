/** Maelstrom's services, by node id. */
import type { ServiceFactory } from './service.ts';

export const SERVICES: Readonly<Record<string, ServiceFactory>> = {};
