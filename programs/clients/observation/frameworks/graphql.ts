/** The mutations of a GraphQL server are writes that no router lists. */
import type { Adapter } from '../base/thread-watch.ts';

export const graphql: Adapter = (watch) => {
  const loaded = (): void => {
    watch.onRequest.push(() => watch.current && (watch.current.hasOtherHandlers = true));
  };
  return [{ file: /\/graphql\/type\/schema\.m?js$/, loaded }];
};
