/** Marks the components whose only machines are those of one companion. Their other nodes fail only if a fault names them. */
import type { ComponentDesign, Values } from '../core/design.ts';

const HOST = 'hosted by';

/** Returns the values that mark a component as running on the machines of `host`. */
export const hostedBy = (host: string | undefined): Values => (host === undefined ? {} : { [HOST]: host });

/** Returns the name of the component whose machines run this one, unless it has its own. */
export const hostOf = ({ name, values }: ComponentDesign): string | undefined =>
  values[HOST] === name ? undefined : (values[HOST] as string | undefined);
