// A Raft election on three nodes. Messages stay in `sent`, so they can come late, twice or never: npx umpire spec model.ts
import { actionsOn, alter, include, model, put, range, record, type Spec } from 'umpire/spec';

export const nodes = ['n1', 'n2', 'n3'] as const;
export type Node = (typeof nodes)[number];

export interface Message {
  readonly kind: 'request' | 'vote';
  readonly from: Node;
  readonly candidate: Node;
  readonly term: number;
}

interface NodeState {
  readonly term: number;
  readonly votedFor: Node | 'none';
  readonly role: 'follower' | 'candidate' | 'leader';
}

export interface State {
  readonly nodes: Readonly<Record<Node, NodeState>>;
  readonly sent: readonly Message[];
}

const action = actionsOn<State>();
const sent =
  (kind: Message['kind']) =>
  (s: State): Message[] =>
    s.sent.filter((m) => m.kind === kind);
const isFree = (own: NodeState, m: Message): boolean =>
  own.term < m.term || own.votedFor === m.candidate;
const counts = (own: NodeState, m: Message): boolean =>
  own.role === 'candidate' && own.term === m.term;
const termsOfLeaders = (s: State): number[] =>
  Object.values(s.nodes).flatMap(({ role, term }) => (role === 'leader' ? [term] : []));

export const election = model({
  name: 'election',
  about: 'Three nodes elect at most one leader in each term.',
  scope: { terms: 2 },
  runs: { everyday: [{}] },
  define({ terms }) {
    const campaign = action({
      for: { n: nodes, term: range(terms + 1) },
      when: { 'the term grows': (s, { n, term }) => term > s.nodes[n].term },
      next: (s, { n, term }) => ({
        nodes: put(s.nodes, n, { term, votedFor: n, role: 'candidate' }),
        sent: include(s.sent, { kind: 'request', from: n, candidate: n, term }),
      }),
    });
    const vote = action({
      for: { n: nodes, m: sent('request') },
      when: {
        'another node asks': (_, { n, m }) => m.from !== n,
        'the term is not over': (s, { n, m }) => m.term >= s.nodes[n].term,
        'it has not voted for another node': (s, { n, m }) => isFree(s.nodes[n], m),
      },
      next: (s, { n, m }) => ({
        nodes: put(s.nodes, n, { term: m.term, votedFor: m.candidate, role: 'follower' }),
        sent: include(s.sent, { ...m, kind: 'vote', from: n }),
      }),
      weight: 3,
    });
    // The model must also take the steps that change nothing, or no behaviour would test that a node refuses.
    const refuse = action({
      for: { n: nodes, m: sent('request') },
      when: {
        'it may not vote': (s, { n, m }) => m.term < s.nodes[n].term || !isFree(s.nodes[n], m),
      },
      next: (s) => s,
    });
    const count = action({
      for: { m: sent('vote') },
      next: (s, { m }) =>
        counts(s.nodes[m.candidate], m)
          ? { ...s, nodes: put(s.nodes, m.candidate, { role: 'leader' }) }
          : s,
    });
    const restart = action({
      for: { n: nodes },
      next: (s, { n }) => ({ ...s, nodes: put(s.nodes, n, { role: 'follower' }) }),
    });
    return {
      init: {
        nodes: record(nodes, (): NodeState => ({ term: 0, votedFor: 'none', role: 'follower' })),
        sent: [],
      },
      actions: { campaign, vote, refuse, count, restart },
      always: {
        'one leader in a term': (s) => new Set(termsOfLeaders(s)).size === termsOfLeaders(s).length,
      },
      sometimes: { 'a node leads': (s) => termsOfLeaders(s).length > 0 },
      mutants: {
        'votes twice': {
          about: 'a node votes for two candidates in one term',
          killedBy: 'one leader in a term',
          actions: { vote: alter(vote, { drop: 'it has not voted for another node' }) },
        },
      },
    } satisfies Spec<State>;
  },
});
