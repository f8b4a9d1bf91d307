/**
 * The primitives from which faults are made: their actions, their probes, and one row for each. A world lists the ones that it
 * supports, with their steps: see base-world.ts.
 */
import type { BrokenCall, NodeBreaks } from './breaks.ts';

/** The servers of services are numbered from here, above all nodes of the system. */
export const FIRST_SERVER = 1001;

export const isServerOfService = (node: number): boolean => node >= FIRST_SERVER;

/** A client by its id in the plan. Without a `node` the compiler cannot take it for a server. */
interface ClientParty {
  readonly client: number;
  readonly node?: undefined;
}
/** A node by its number, or a client. */
export type Party = { readonly node: number } | ClientParty;

/** An action that applies or undoes a primitive. The nemesis composes its kinds of faults from these. */
export type Injection =
  /** Blocks the directed peer link. Bytes in flight stall, and connections stay open. */
  | { readonly action: 'cut'; readonly from: number; readonly to: number }
  | { readonly action: 'join'; readonly from: number; readonly to: number }
  /** Everything on this directed peer link takes longer by `delayMs`. 0 ends it. */
  | {
      readonly action: 'delay';
      readonly from: number;
      readonly to: number;
      readonly delayMs: number;
    }
  /** This directed peer link loses this share of its packets. 0 ends it. */
  | {
      readonly action: 'lose-packets';
      readonly from: number;
      readonly to: number;
      readonly percent: number;
    }
  /** Bytes between the node and all clients stall, and connections stay open. */
  | { readonly action: 'cut-clients'; readonly node: number }
  | { readonly action: 'join-clients'; readonly node: number }
  /** The node's TCP connections are disturbed while both ends live. */
  | ({ readonly action: 'break'; readonly node: number } & NodeBreaks)
  | { readonly action: 'end-breaks'; readonly node: number }
  /** kill -9: the operating system keeps what the process has written. */
  | {
      readonly action: 'kill';
      readonly node: number;
      /** The node gets SIGTERM instead, and must end without an error within so many milliseconds. Nodes of a running cluster ignore it. */
      readonly graceMs?: number;
      /** With `graceMs`: the node is killed after that time, as by `docker stop`, and may end in any way. */
      readonly isForced?: boolean;
      /** A simulated node takes no further step. Otherwise it may end in the middle of its next one. */
      readonly isAtOnce?: boolean;
      /** The links to the stopped server of a service accept connections and end them, as a load balancer does. After so long they refuse them. */
      readonly refusesAfterMs?: number;
      /** The node of a test file ends just after so many changes of its files, or after `CHANGES_WITHIN_MS`. */
      readonly afterChanges?: number;
    }
  /** As kill, and the machine's caches are lost, torn or reordered too. */
  | {
      readonly action: 'power-loss';
      readonly node: number;
      readonly isAtOnce?: boolean;
      readonly afterChanges?: number;
    }
  /** The next such item waits for `release`, and so do the later ones of its connection or file. */
  | { readonly action: 'hold-back'; readonly node: number; readonly item: HeldItem }
  | { readonly action: 'release'; readonly node: number }
  /** Every flush of this node takes longer by `delayMs`. 0 ends it. */
  | { readonly action: 'slow-disk'; readonly node: number; readonly delayMs: number }
  /** Removes the node from its cluster. Its process goes on to run. */
  | { readonly action: 'leave'; readonly node: number }
  | { readonly action: 'rejoin'; readonly node: number }
  /** `variant`: see `NodeStart`. */
  | { readonly action: 'start'; readonly node: number; readonly variant?: string | undefined }
  | { readonly action: 'pause'; readonly node: number }
  | { readonly action: 'resume'; readonly node: number }
  /** From now on the node's wall clock has this offset and runs at this rate (1000 by default). */
  | {
      readonly action: 'set-clock';
      readonly node: number;
      readonly offsetMs: number;
      readonly ratePerMille?: number;
    }
  | DiskInjection
  | ClientInjection;

export const CHANGES_WITHIN_MS = 400;

/** A message to another node, a message from one, or the completion of a flush. */
export type HeldItem = 'sent' | 'received' | 'flush';

/** `full`: ENOSPC where a file would grow or be created. `write`, `flush`: EIO for each of these. */
export type DiskFailure = 'full' | 'write' | 'flush';
export type DamageKind = 'flip' | 'truncate' | 'older' | 'wipe';

/** A node may stop or refuse to start because of these. Such an end is not among the world's `exits`. */
export type DiskInjection =
  | { readonly action: 'fail-disk'; readonly node: number; readonly failure: DiskFailure }
  /** Kills the node, damages its files as `chooseDamage` says for this seed, and starts it. */
  | {
      readonly action: 'damage';
      readonly node: number;
      readonly damage: DamageKind;
      readonly seed: number;
      /** Only a file whose path contains this text is chosen. */
      readonly file?: string;
    }
  /** Ends both. A node that has stopped is started again, without the damage. A node that runs keeps its damage. */
  | { readonly action: 'mend-disk'; readonly node: number };

/** The same for a client. */
type ClientInjection =
  | (ClientParty & { readonly action: 'pause' })
  | (ClientParty & { readonly action: 'resume' })
  | (ClientParty & {
      readonly action: 'set-clock';
      readonly offsetMs: number;
      readonly ratePerMille?: number;
    })
  /**
   * It has no network: its connections end on its own side. The servers do not notice, and bytes under way to them arrive late.
   * With `everyMs` the network is gone for a moment only: now, and so often behind a request.
   */
  | (ClientParty & { readonly action: 'disconnect'; readonly everyMs: number })
  | (ClientParty & { readonly action: 'connect' });

/** A question to the victim's side, answered on a path that does not ask the injector. */
export type Probe =
  /** Can bytes from `from` reach `to`? Through the very link that `from`'s peer traffic takes. */
  | { readonly probe: 'link'; readonly from: number; readonly to: number }
  /** How long does a packet take on this link? */
  | { readonly probe: 'delay'; readonly from: number; readonly to: number }
  /** Which share of the packets does this link lose? */
  | { readonly probe: 'loss'; readonly from: number; readonly to: number }
  /** Does the node react to a connection that takes the way of its clients? */
  | { readonly probe: 'clients'; readonly node: number }
  | { readonly probe: 'process'; readonly node: number }
  /** Has the present fault disturbed a connection of the node? */
  | { readonly probe: 'connections'; readonly node: number }
  /** Which item of the node waits? */
  | { readonly probe: 'held'; readonly node: number }
  /** How long does a flush take? */
  | { readonly probe: 'disk'; readonly node: number }
  /** How does an append with a flush fail on the node's disk? */
  | { readonly probe: 'disk-failure'; readonly node: number }
  /** Did the node's files read differently after the last `damage` than before it? */
  | { readonly probe: 'damage'; readonly node: number }
  /** Is the node a member, according to the newest list that any node knows? */
  | { readonly probe: 'member'; readonly node: number }
  /** Difference of the server's own wallMs and the true wall clock, and of its monotonic rate, from its events. */
  | { readonly probe: 'clock'; readonly node: number }
  /** The same of a client, which is asked for its wall clock. */
  | (ClientParty & { readonly probe: 'process' })
  | (ClientParty & { readonly probe: 'clock' })
  /** Do packets of a client reach the servers? All, some or none, within a third of a second. */
  | (ClientParty & { readonly probe: 'network' })
  /** Asked as a client would: is it serving, and in which mode? */
  | { readonly probe: 'mode'; readonly node: number };

type NetworkState = 'open' | 'unstable' | 'blocked';

export type ProbeResult =
  /**
   * Unknown: the process that should probe from the victim's side did not answer. No expectation accepts this.
   */
  | { readonly probe: 'link'; readonly state: 'open' | 'blocked' | 'unknown' }
  | { readonly probe: 'clients'; readonly state: 'open' | 'blocked' | 'unknown' }
  | { readonly probe: 'held'; readonly state: HeldItem | 'nothing' | 'unknown' }
  | {
      readonly probe: 'connections';
      readonly state: 'reset' | 'undisturbed' | 'unknown';
      readonly broken?: readonly BrokenCall[];
    }
  | { readonly probe: 'loss'; readonly percent: number }
  /** Infinite if the packet was lost. */
  | { readonly probe: 'delay' | 'disk'; readonly delayMs: number }
  | { readonly probe: 'disk-failure'; readonly state: DiskFailure | 'none' | 'unknown' }
  | { readonly probe: 'damage'; readonly state: 'damaged' | 'intact' | 'unknown' }
  | { readonly probe: 'network'; readonly state: NetworkState | 'unknown' }
  | { readonly probe: 'member'; readonly state: 'inside' | 'outside' | 'unknown' }
  | { readonly probe: 'process'; readonly state: 'running' | 'paused' | 'dead' | 'unknown' }
  | { readonly probe: 'clock'; readonly wallOffsetMs: number; readonly monotonicDriftMs: number }
  /** `why`: where the node does not serve and the reason is known. With `groups`, `mode` is `leader` if it leads any of them. */
  | {
      readonly probe: 'mode';
      readonly mode: Mode;
      readonly why?: string;
      readonly groups?: GroupModes;
    };

/** The mode of a node in each group, such as a shard, that has a leader of its own. */
export type GroupModes = Readonly<Record<string, Mode>>;

/**
 * The mode that a node reports. `standalone` means that it is the only server, and serves; `equal` that it serves and
 * that its system has no leader.
 */
export type Mode =
  'leader' | 'follower' | 'observer' | 'equal' | 'standalone' | 'not-serving' | 'unreachable';

/** The answer that a probe must give. */
export type Expectation =
  | {
      readonly probe: 'link';
      readonly from: number;
      readonly to: number;
      readonly state: 'open' | 'blocked';
    }
  /** A packet takes so long at least; with 0, less than any delay that a fault causes. */
  | {
      readonly probe: 'delay';
      readonly from: number;
      readonly to: number;
      readonly delayMs: number;
    }
  /** The same for a flush. */
  | { readonly probe: 'disk'; readonly node: number; readonly delayMs: number }
  | { readonly probe: 'held'; readonly node: number; readonly state: HeldItem | 'nothing' }
  | {
      readonly probe: 'connections';
      readonly node: number;
      readonly state: 'reset' | 'undisturbed';
      /** The word for the report, if the connections are disturbed in another way than by a reset. */
      readonly word?: string;
    }
  /** The link loses about this share of the probes; with 0, none. */
  | { readonly probe: 'loss'; readonly from: number; readonly to: number; readonly percent: number }
  | { readonly probe: 'clients'; readonly node: number; readonly state: 'open' | 'blocked' }
  | { readonly probe: 'disk-failure'; readonly node: number; readonly state: DiskFailure | 'none' }
  | { readonly probe: 'damage'; readonly node: number; readonly state: 'damaged' }
  | { readonly probe: 'network'; readonly client: number; readonly state: NetworkState }
  | { readonly probe: 'member'; readonly node: number; readonly state: 'inside' | 'outside' }
  | ({
      readonly probe: 'process';
      readonly state: 'running' | 'paused' | 'dead';
      /** Present if the plan asks for a clean stop. The probe does not see how the process ended. */
      readonly graceMs?: number;
    } & Party)
  /** The wall clock differs by this offset, within the tolerance. The monotonic clock does not. */
  | ({ readonly probe: 'clock'; readonly offsetMs: number } & Party)
  /** The same offset, but in either direction. */
  | ({ readonly probe: 'clock-swing'; readonly offsetMs: number } & Party)
  /** The wall clock runs faster or slower by this rate between two readings. The monotonic clock does not. */
  | ({ readonly probe: 'clock-rate'; readonly ratePerMille: number } & Party);

/**
 * What a fault does to the system.
 *
 * - `cut`: messages between two servers do not arrive.
 * - `stop`, `pause`: a server is dead, or stands still.
 * - `disk`: the disk of a server fails or is damaged. The server may stop or go on.
 * - `members`: a server has left the cluster.
 * - `delay`: a link or a disk is slow.
 * - `clock`: the wall clock of a server or a client is wrong.
 * - `client`: a client is paused or has no network.
 * - `unknown`: anything may happen, as with lost packets or with a fault that has steps of its own.
 */
export type Effect =
  'cut' | 'stop' | 'pause' | 'disk' | 'members' | 'delay' | 'clock' | 'client' | 'unknown';

interface Row {
  readonly effect: Effect;
  /** The action that applies it. */
  readonly apply: Injection['action'];
  /** The action that undoes it. Without `undo` and `amount` it happens once, and leaves nothing to undo. */
  readonly undo?: Injection['action'];
  /** The member of its injection that ends it when it is 0. */
  readonly amount?: 'delayMs' | 'percent' | 'offsetMs';
  readonly probe: Probe['probe'];
  /** It acts on a client, and not on a server or a link. */
  readonly isOfClient?: true;
  /** The answers that probes of its place must give after the heal. */
  readonly healed?: readonly Partial<Expectation>[];
  /** Its victim has to run after the heal, unless another fault stops it. */
  readonly stops?: true;
  /** It changes something each time, also while another fault holds it. */
  readonly isRepeated?: true;
  /** It has an effect also while the server is down. */
  readonly isOfMachine?: true;
  /** Its probe needs a server that runs, or many samples, so its verification gets more time. */
  readonly isSlowToVerify?: true;
  /** It waits for an action of its victim. If none comes, the fault does not count, and that is not an error. */
  readonly mayMiss?: true;
}

const table = {
  cut: {
    effect: 'cut',
    apply: 'cut',
    undo: 'join',
    probe: 'link',
    healed: [{ probe: 'link', state: 'open' }],
    isOfMachine: true,
  },
  delay: {
    effect: 'delay',
    apply: 'delay',
    amount: 'delayMs',
    probe: 'delay',
    healed: [{ probe: 'delay', delayMs: 0 }],
    isSlowToVerify: true,
  },
  'lose-packets': {
    effect: 'unknown',
    apply: 'lose-packets',
    amount: 'percent',
    probe: 'loss',
    healed: [{ probe: 'loss', percent: 0 }],
    isSlowToVerify: true,
  },
  'cut-clients': {
    effect: 'unknown',
    apply: 'cut-clients',
    undo: 'join-clients',
    probe: 'clients',
    healed: [{ probe: 'clients', state: 'open' }],
    isSlowToVerify: true,
  },
  break: {
    effect: 'unknown',
    apply: 'break',
    undo: 'end-breaks',
    probe: 'connections',
    healed: [{ probe: 'connections', state: 'undisturbed' }],
    mayMiss: true,
  },
  kill: { effect: 'stop', apply: 'kill', undo: 'start', probe: 'process', stops: true },
  'power-loss': {
    effect: 'stop',
    apply: 'power-loss',
    undo: 'start',
    probe: 'process',
    stops: true,
    isRepeated: true,
    isOfMachine: true,
  },
  pause: { effect: 'pause', apply: 'pause', undo: 'resume', probe: 'process', stops: true },
  'set-clock': { effect: 'clock', apply: 'set-clock', amount: 'offsetMs', probe: 'clock' },
  'slow-disk': {
    effect: 'delay',
    apply: 'slow-disk',
    amount: 'delayMs',
    probe: 'disk',
    healed: [{ probe: 'disk', delayMs: 0 }],
    isOfMachine: true,
  },
  'hold-back': {
    effect: 'delay',
    apply: 'hold-back',
    undo: 'release',
    probe: 'held',
    healed: [{ probe: 'held', state: 'nothing' }],
    mayMiss: true,
  },
  'fail-disk': {
    effect: 'disk',
    apply: 'fail-disk',
    undo: 'mend-disk',
    probe: 'disk-failure',
    healed: [
      { probe: 'disk-failure', state: 'none' },
      { probe: 'process', state: 'running' },
    ],
  },
  damage: {
    effect: 'disk',
    apply: 'damage',
    undo: 'mend-disk',
    probe: 'damage',
    stops: true,
    isRepeated: true,
    isOfMachine: true,
  },
  leave: {
    effect: 'members',
    apply: 'leave',
    undo: 'rejoin',
    probe: 'member',
    healed: [{ probe: 'member', state: 'inside' }],
  },
  'client-pause': {
    effect: 'client',
    apply: 'pause',
    undo: 'resume',
    probe: 'process',
    isOfClient: true,
    stops: true,
  },
  'client-clock': {
    effect: 'clock',
    apply: 'set-clock',
    amount: 'offsetMs',
    probe: 'clock',
    isOfClient: true,
  },
  disconnect: {
    effect: 'client',
    apply: 'disconnect',
    undo: 'connect',
    probe: 'network',
    isOfClient: true,
    healed: [{ probe: 'network', state: 'open' }],
  },
} as const satisfies Record<string, Row>;

type Table = typeof table;
export type Primitive = keyof Table;
export const primitives: Readonly<Record<Primitive, Row>> = table;
export const primitiveNames = Object.keys(table) as readonly Primitive[];

/** An injection that applies a primitive. */
export type HeldInjection = Extract<Injection, { action: Table[Primitive]['apply'] }>;

/** A world supports a primitive, unless this host or system has a `gap`. A text says why the world never does. */
type Listed<Steps> = string | ({ readonly gap?: string | undefined } & Steps);

/** The primitives of a world. One that is absent is not supported. */
export type Support = { readonly [Name in Primitive]?: Listed<object> };

/** For a run without a world, so that its result lists no fault as missing. */
export const NO_GAPS: Support = Object.fromEntries(Object.keys(primitives).map((one) => [one, {}]));

/** Returns why the primitive cannot be injected, or undefined if it can. */
export function gapIn(support: Support, name: Primitive): string | undefined {
  const listed = support[name] ?? 'this world does not support it';
  return typeof listed === 'string' ? listed : listed.gap;
}

export type Done = (error?: string) => void;

type OfParty<Asked, Name extends Primitive> = Table[Name] extends { isOfClient: true }
  ? Extract<Asked, ClientParty>
  : Exclude<Asked, ClientParty>;
type Act<Asked> = (injection: Asked, done: Done) => void;

/** How a world carries out a primitive. `probe` must not ask the injector. */
export type Steps<Name extends Primitive> = {
  readonly apply: Act<OfParty<Extract<Injection, { action: Table[Name]['apply'] }>, Name>>;
  readonly probe: (
    probe: OfParty<Extract<Probe, { probe: Table[Name]['probe'] }>, Name>,
    done: (result: ProbeResult) => void,
  ) => void;
} & (Table[Name] extends { undo: infer Undo }
  ? { readonly undo: Act<OfParty<Extract<Injection, { action: Undo }>, Name>> }
  : object);

/** The primitives of a world with their steps. */
export type Primitives = { readonly [Name in Primitive]?: Listed<Steps<Name>> };

/** The primitives that have this action or probe. Some share one, such as `start` after a kill and after a power loss. */
export function primitivesWith(
  step: 'apply' | 'undo' | 'probe',
  name: string,
  isOfClient: boolean,
): Primitive[] {
  return primitiveNames.filter(
    (one) => primitives[one][step] === name && (primitives[one].isOfClient === true) === isOfClient,
  );
}

export function rowOf(injection: HeldInjection): Row {
  const [name] = primitivesWith('apply', injection.action, 'client' in injection);
  return primitives[name as Primitive];
}

export type Place = Party | { readonly from: number; readonly to: number };

/** Drops all members but those that say where an injection or a probe acts. */
export function placeOf(item: Place): Place {
  if ('from' in item) return { from: item.from, to: item.to };
  return 'client' in item ? { client: item.client } : { node: item.node };
}

/** Returns the name of a node in messages, such as `node 1` or `db`. */
export type NodeNames = (node: number) => string;

export function nameOf(place: Place, names: NodeNames = (node) => `server ${node}`): string {
  if ('from' in place) {
    const ends = [place.from, place.to].map((node) =>
      isServerOfService(node) ? names(node) : node,
    );
    return `link ${ends.join('→')}`;
  }
  return 'client' in place ? `client ${place.client}` : names(place.node);
}
