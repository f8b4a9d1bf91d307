/** Types with which the compiler finds a misspelt operation or fault. A name that is not a literal is checked when the test runs. */
import type { ProcessFault } from '../nemesis/process-faults.ts';

declare const EXPORTS: unique symbol;
declare const FAULTS: unique symbol;

/**
 * The path of a module, with the type of its exports. The compiler then checks the names and values of operations.
 *
 * @example
 * ```ts
 * import { defineSystem, type TypedModule } from 'umpire/harness';
 * type Ids = { generate(): string }; // typeof import('./ids.ts')
 * export const system = defineSystem({ module: './ids.ts' as TypedModule<Ids> });
 * ```
 */
export type TypedModule<Exports> = string & { readonly [EXPORTS]?: Exports };

/** The compiler infers a drawn value as read-only. */
type Drawn<Value> = Value | { readonly [Key in keyof Value]: Drawn<Value[Key]> };

type CallsOf<Owner> = {
  [F in Exclude<keyof Owner & string, 'start' | 'default'>]: Owner[F] extends (
    ...args: infer Arguments
  ) => unknown
    ? {
        readonly f: F;
        readonly key?: string;
        readonly value?: Arguments extends readonly [] ? unknown : Drawn<Arguments[0]>;
      }
    : never;
}[Exclude<keyof Owner & string, 'start' | 'default'>];

/** The client of a typed module. */
export interface ModuleClient<Exports> {
  /** Calls a function of the module, or a method of its default export. */
  invoke(
    operation:
      | CallsOf<Exports>
      | (Exports extends { readonly default: infer Instance } ? CallsOf<Instance> : never),
  ): Promise<unknown>;
}

export type BuiltInFault =
  | `partition-${'one' | 'halves' | 'one-way' | 'majorities-ring' | 'datacenters'}`
  | `${'slow' | 'lossy'}-links`
  | `${'kill' | 'power-loss'}${'' | '-all'}`
  | ('pause' | 'sigterm' | 'members' | 'slow-disk' | 'disk-full' | 'disk-error')
  | `damage-${'flip' | 'truncate' | 'older' | 'wipe'}`
  | `${'' | 'client-'}clock-${'bump' | 'strobe' | 'rate'}`
  | ('client-pause' | 'client-cut' | 'cut-clients')
  | ('reset' | 'lose-reply' | 'close' | 'truncate' | 'fragment' | 'half-open')
  | ('late-reply' | 'blackhole');

/** A fault of a service, without the name of the service in front. */
export type ServiceFault =
  | ('reset' | 'lose-reply' | 'close' | 'truncate' | 'fragment' | 'half-open')
  | ('late-reply' | 'blackhole' | 'cut' | 'delay' | 'partition')
  | ('kill' | 'power-loss' | 'sigterm' | 'pause')
  | ('clock-bump' | 'clock-strobe' | 'clock-rate' | 'slow-disk' | 'disk-full' | 'disk-error')
  | ('read-only' | 'cancel' | 'terminate' | 'full' | 'failover' | 'stall')
  | ('switchover' | 'lag' | 'promote' | 'step-down' | 'conflict');

/** Carries the names of a service's `errors` for the compiler. */
export interface OwnFaults<Own extends string> {
  /** @hidden */
  readonly [FAULTS]?: Own;
}

/** A service of the user's own may have any faults. */
type FaultOfService<Access> = Access extends { readonly directUrl: string }
  ?
      | ServiceFault
      | (typeof FAULTS extends keyof Access ? NonNullable<Access[typeof FAULTS]> & string : never)
  : Access extends { readonly directConnectString: string }
    ? 'cut' | 'delay' | 'expire' | 'reset' | 'lose-reply' | 'lose-renewal' | 'kill' | 'outage'
    : typeof FAULTS extends keyof Access
      ? NonNullable<Access[typeof FAULTS]> & string
      : string;

/** Lets the compiler infer which members a definition has, and the names of its own faults. */
export type Observed<Member extends PropertyKey, Own extends string> = {
  readonly [Name in Member]?: unknown;
} & { readonly faults?: readonly { readonly name: Own }[] };

/** The faults of a system beside the built-in ones. With explicit type arguments nothing is inferred, and any name is allowed. */
export type FaultsOf<Uses, Member, Own extends string> =
  | ('faults' extends Member ? Own : never)
  | ('compose' extends Member ? `${string}-${ServiceFault}` : never)
  | ('processes' extends Member ? `${string}-${ProcessFault}` : never)
  | { [Name in keyof Uses & string]: `${Name}-${FaultOfService<Uses[Name]>}` }[keyof Uses & string];

type Misspelt<Named extends string, Fault> = Named extends Fault | BuiltInFault
  ? never
  : Record<never, never> extends Record<Named, 1>
    ? never
    : Named;

/** No definition fits this type if its script names a fault that the system lacks. */
export type CheckedScript<Named extends string, Fault> = [Misspelt<Named, Fault>] extends [never]
  ? unknown
  : { readonly 'the system has no fault': Misspelt<Named, Fault> };
