/** The queries of invariants share one session, which is opened again after a fault has ended it. */
import type { QueryResult } from '../../harness/interfaces/invariant.ts';
import type { Login } from './description.ts';

export function inOneSession<Session extends { readonly isClosed: boolean }>(
  open: (at: Login) => Promise<Session>,
  select: (session: Session, sql: string) => Promise<QueryResult>,
): (at: Login, sql: string) => Promise<QueryResult> {
  let session: Session | undefined;
  let previous: Promise<unknown> = Promise.resolve();
  return (at, sql) => {
    const result = previous.then(async () => {
      if (session?.isClosed !== false) session = await open(at);
      return await select(session, sql);
    });
    // The caller gets the error. The next query only waits for its turn.
    previous = result.catch(() => {});
    return result;
  };
}
