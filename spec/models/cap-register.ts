/**
 * Checks the CAP theorem by trying all policies. A register lives on two replicas. After one round to the other
 * replica, a policy decides what each replica does with a request: if the other one answered, and if it did
 * not. All deterministic policies of this class are enumerated. Each is explored over every order of writes and
 * reads, with the link up or down. Some are consistent and some are available, but none is both.
 *
 * The general theorem is Gilbert and Lynch's (Brewer's conjecture, SIGACT News 2002). Here a request runs
 * alone, and the link is up or down for the whole request. So the class is finite and can be checked
 * completely.
 */
import { type Exploration, explore } from '../kernel/explore.ts';
import { actionsOn, model, type Spec } from '../kernel/model.ts';

export const replicas = ['a', 'b'] as const;
export type Replica = (typeof replicas)[number];
const otherOf = (replica: Replica): Replica => (replica === 'a' ? 'b' : 'a');

const writeChoices = ['accept', 'refuse'] as const;
const readChoices = ['own', 'other', 'newer', 'refuse'] as const;
const aloneChoices = ['own', 'refuse'] as const;

/** The decisions of one replica: when the other one answers, and when it does not. */
export interface ReplicaPolicy {
  readonly write: (typeof writeChoices)[number];
  readonly writeAlone: (typeof writeChoices)[number];
  readonly read: (typeof readChoices)[number];
  readonly readAlone: (typeof aloneChoices)[number];
}

export type Policy = Readonly<Record<Replica, ReplicaPolicy>>;

const replicaPolicies: readonly ReplicaPolicy[] = writeChoices.flatMap((write) =>
  writeChoices.flatMap((writeAlone) =>
    readChoices.flatMap((read) =>
      aloneChoices.map((readAlone) => ({ write, writeAlone, read, readAlone })),
    ),
  ),
);

/** Every policy of the class, in a fixed order: 32 for each replica, 1,024 together. */
export const policies: readonly Policy[] = replicaPolicies.flatMap((a) =>
  replicaPolicies.map((b) => ({ a, b })),
);

export function describePolicy({ a, b }: Policy): string {
  const one = ({ write, writeAlone, read, readAlone }: ReplicaPolicy): string =>
    `write ${write}/${writeAlone} read ${read}/${readAlone}`;
  return `a: ${one(a)}; b: ${one(b)} (connected/alone)`;
}

/** The number of the policy with these decisions at the replicas. */
function numberOf(a: ReplicaPolicy, b = a): number {
  const indexOf = (wanted: ReplicaPolicy): number =>
    replicaPolicies.findIndex((policy) =>
      Object.entries(wanted).every(([key, value]) => policy[key as keyof ReplicaPolicy] === value),
    );
  return indexOf(a) * replicaPolicies.length + indexOf(b);
}

/** Refuses every request that the other replica cannot confirm. */
export const CONSISTENT = numberOf({
  write: 'accept',
  writeAlone: 'refuse',
  read: 'own',
  readAlone: 'refuse',
});
/** Replica a goes on alone, as a majority does, and replica b refuses. */
export const ONE_SIDED = numberOf(
  { write: 'accept', writeAlone: 'accept', read: 'own', readAlone: 'own' },
  { write: 'accept', writeAlone: 'refuse', read: 'other', readAlone: 'refuse' },
);
/** Always answers, even when the replicas cannot reach each other. */
export const AVAILABLE = numberOf({
  write: 'accept',
  writeAlone: 'accept',
  read: 'newer',
  readAlone: 'own',
});

interface State {
  /** The value of each replica: the number of a write, 0 for none. */
  readonly values: Readonly<Record<Replica, number>>;
  /** The newest write that was accepted. */
  readonly accepted: number;
  readonly isCut: boolean;
  readonly writes: number;
  /** The result of the last request. */
  readonly answer: { readonly is: 'none' | 'done' | 'refused' } | Read;
}

interface Read {
  readonly is: 'read';
  readonly value: number;
}

const action = actionsOn<State>();
const NONE = { is: 'none' } as const;
const REFUSED = { is: 'refused' } as const;

const writeVia = (policy: Policy) =>
  action({
    for: { at: replicas },
    when: { 'a write is left': (s) => s.writes > 0 },
    next: (s, { at }) => {
      const choice = s.isCut ? policy[at].writeAlone : policy[at].write;
      const writes = s.writes - 1;
      if (choice === 'refuse') return { ...s, writes, answer: REFUSED };
      const value = s.accepted + 1;
      const values = s.isCut ? { ...s.values, [at]: value } : { a: value, b: value };
      return { ...s, writes, values, accepted: value, answer: { is: 'done' } };
    },
    chart: (s, { at }) => [
      { from: 'client', to: at, text: `write ${s.accepted + 1}` },
      { from: at, to: otherOf(at), text: s.isCut ? 'lost' : `store ${s.accepted + 1}` },
    ],
  });

const readVia = (policy: Policy) =>
  action({
    for: { at: replicas },
    next: (s, { at }) => {
      const choice = s.isCut ? policy[at].readAlone : policy[at].read;
      if (choice === 'refuse') return { ...s, answer: REFUSED };
      const own = s.values[at];
      const other = s.values[otherOf(at)];
      const value = { own, other, newer: Math.max(own, other) }[choice];
      return { ...s, answer: { is: 'read', value } };
    },
    chart: (s, { at }) => [
      { from: 'client', to: at, text: 'read' },
      { from: at, to: otherOf(at), text: s.isCut ? 'lost' : 'what have you?' },
    ],
  });

const cut = action({
  when: { 'the link is up': (s) => !s.isCut },
  next: (s) => ({ ...s, isCut: true, answer: NONE }),
  chart: () => ({ from: 'a', to: 'b', text: 'the link breaks' }),
});

const heal = action({
  when: { 'the link is down': (s) => s.isCut },
  next: (s) => ({ ...s, isCut: false, answer: NONE }),
  chart: () => ({ from: 'a', to: 'b', text: 'the link is back' }),
});

export const capRegister = model({
  name: 'cap',
  about:
    'No one-round policy of a two-replica register is consistent and available in a partition.',
  scope: { policy: CONSISTENT, writes: 2 },
  runs: {
    everyday: [{}, { scope: { policy: AVAILABLE } }],
  },
  define({ policy: number, writes }): Spec<State> {
    const policy = policies[number] as Policy;
    return {
      init: { values: { a: 0, b: 0 }, accepted: 0, isCut: false, writes, answer: NONE },
      actions: { write: writeVia(policy), read: readVia(policy), cut, heal },
      always: {
        consistent: ({ answer, accepted }) => answer.is !== 'read' || answer.value === accepted,
        available: ({ answer }) => answer.is !== 'refused',
      },
      sometimes: {
        'the link is down': (s) => s.isCut,
        'a write was accepted': (s) => s.accepted > 0,
      },
      refuted: [
        ...(number === CONSISTENT ? ['available'] : []),
        ...(number === AVAILABLE ? ['consistent'] : []),
      ],
      terminal: () => true,
      symmetry: { refused: 'a policy may treat its replicas differently' },
      mutants: {
        answersAlone: {
          about: 'a replica that is alone answers reads from what it has',
          killedBy: 'consistent',
          actions: {
            read: readVia(policies[AVAILABLE] as Policy),
            write: writeVia(policies[AVAILABLE] as Policy),
          },
        },
        refusesAlone: {
          about: 'a replica that is alone refuses',
          killedBy: 'available',
          scope: { policy: AVAILABLE },
          actions: { read: readVia(policies[CONSISTENT] as Policy) },
        },
      },
    };
  },
});

/** The properties of one policy. */
export interface PolicyVerdict {
  readonly policy: number;
  readonly isConsistent: boolean;
  readonly isAvailable: boolean;
  readonly exploration: Exploration<State>;
}

/** Explores every policy. `alter` may change the spec of all of them. */
export function* surveyPolicies(
  writes: number,
  alter: (spec: Spec<State>) => Spec<State> = (spec) => spec,
): Generator<PolicyVerdict> {
  for (const policy of policies.keys()) {
    const spec = alter(capRegister.define({ policy, writes }));
    // Continue until both properties are decided.
    const exploration = explore(spec, { isEnough: (violated) => violated.size === 2 });
    const violated = new Set(exploration.violations.map(({ property }) => property));
    const isConsistent = !violated.has('consistent');
    yield { policy, isConsistent, isAvailable: !violated.has('available'), exploration };
  }
}

/**
 * The theorem rests on this rule: no message crosses a cut. Without the rule, a policy can easily be both
 * consistent and available.
 */
export function withoutPartitions(spec: Spec<State>): Spec<State> {
  const { cut: _, ...actions } = spec.actions;
  return { ...spec, actions };
}
