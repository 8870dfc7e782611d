/**
 * Helpers that many models share, and the request protocol that lets any component call any other.
 *
 * @module orrery/models/base
 */
export type { ComponentResponse, ComponentRequest, ComponentProtocol } from './component-request.ts';
export * from './deprecated.ts';
