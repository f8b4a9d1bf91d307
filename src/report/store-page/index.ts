/** The pages of `umpire serve`. */
export { type ComparedRun, comparePage } from './compare-page.ts';
export { filterOf } from './filter.ts';
export { listPage } from './list-page.ts';
export { listLink, PAGE_POLICY, page, withListLink } from './page.ts';
export { Store, type StoreEntry } from './read-store.ts';
