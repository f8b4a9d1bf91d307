/** The entry point `umpire/spec`. A name that is listed here replaces that of the index. */
export * from '../../spec/index.ts';
export {
  type CheckOptions,
  check,
  checkModel,
  checkMutant,
  checkSpec,
  type ExploreOptions,
  Explorer,
  explore,
  type Followed,
  follow,
  type SimulateOptions,
  simulate,
  tellRejection,
  tellWireRejection,
  unwatched,
  type Watch,
} from '../deprecated/spec.ts';
